#include "tools/sweep/storage/named_inputs.hpp"

#include <fmt/format.h>

#include "simulator/scenario/files/file_identity.hpp"
#include "simulator/scenario/files/folder_entries.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/files/shipped.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

void list_inputs(const fs::path& base, const fs::path& name, std::set<fs::path>& names) {
  std::error_code failed;
  if (!fs::is_directory(base / name, failed)) {
    names.insert(name);
    return;
  }

  for (fs::recursive_directory_iterator entry(base / name, failed), end; !failed && entry != end;
       entry.increment(failed)) {
    std::error_code dangling;
    if (role_in_folder(entry->path()) != EntryRole::input) {
      entry.disable_recursion_pending();
    } else if (entry->is_regular_file(dangling)) {
      names.insert(name / entry->path().lexically_relative(base / name));
    }
    if (names.size() > kDeclaredInputsMax)
      throw InputError(base / name, fmt::format("`inputs` has more than {} files", kDeclaredInputsMax));
  }
  if (failed) throw InputError(base / name, fmt::format("cannot list this folder: {}", failed.message()));
}

/// Returns 0 for a file that cannot be read, which hash_input() reports.
std::uint64_t size_to_hash(const fs::path& file) {
  std::error_code failed;
  const std::uint64_t size = fs::file_size(file, failed);
  return failed ? 0 : size;
}

}  // namespace

std::string hash_within_limit(const fs::path& file, const std::string& name) {
  if (size_to_hash(file) > kHashedBytesMax)
    throw InputError(file, fmt::format("larger than {} GiB, the limit for a file of a sweep", kHashedBytesMax >> 30));
  return hash_input(file, name).hash;
}

std::string hash_declared_inputs(const Sweep& sweep) {
  const fs::path base = sweep.file.parent_path();
  std::set<fs::path> names;
  for (const std::string& name : sweep.inputs) list_inputs(base, name, names);

  std::uint64_t bytes = 0;
  for (const fs::path& name : names) {
    bytes += size_to_hash(base / name);
    if (bytes > kHashedBytesMax)
      throw InputError(base / name, fmt::format("with this file, `inputs` is larger than {} GiB, the limit for all of "
                                                "them; list a file with its checksum instead",
                                                kHashedBytesMax >> 30));
  }

  std::string lines;
  for (const fs::path& name : names)
    lines += fmt::format("{} {}\n", name.string(), hash_input(base / name, name.string()).hash);
  return lines;
}

std::set<std::string> option_texts(const Scenario& scenario) {
  std::set<std::string> texts;
  for (const GroupSection& group : scenario.groups) {
    for (const Value::Entry& option : group.protocol.options.entries) {
      const bool command = option.key == "program" && !option.value.items.empty();
      collect_texts(command ? option.value.items.front() : option.value, texts);
    }
    for (const auto& layer : group.layers) collect_texts(layer.options, texts);
  }
  return texts;
}

void collect_texts(const Value& value, std::set<std::string>& texts) {
  if (value.is_scalar()) texts.insert(value.text);
  for (const Value& item : value.items) collect_texts(item, texts);
  for (const Value::Entry& entry : value.entries) collect_texts(entry.value, texts);
}

fs::path file_named(const std::string& text, const fs::path& folder) {
  if (text.empty()) return {};
  std::error_code failed;
  fs::path file = or_shipped(folder, text);
  if (!fs::exists(file, failed)) file = text;
  return fs::is_regular_file(file, failed) ? file : fs::path();
}

}  // namespace conclave

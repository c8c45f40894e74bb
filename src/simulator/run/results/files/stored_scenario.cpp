#include "simulator/run/results/files/stored_scenario.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "simulator/engine/platform/platform.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/python/python_application.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

void each_text_in(Value& value, const std::function<void(std::string&)>& visit) {
  if (value.is_scalar()) visit(value.text);
  for (Value& item : value.items) each_text_in(item, visit);
  for (Value::Entry& entry : value.entries) each_text_in(entry.value, visit);
}

bool lies_below(const fs::path& file, const fs::path& folder) {
  return std::ranges::mismatch(folder, file).in1 == folder.end();
}

/// Requires absolute paths, and at least one.
fs::path common_folder(const std::set<fs::path>& files) {
  fs::path folder = files.begin()->parent_path();
  while (folder.has_relative_path() && !lies_below(*files.rbegin(), folder)) folder = folder.parent_path();
  return folder;
}

/// If `file` lies below the folder, replaces the folder by the one that `counterpart` has at the same height.
bool move_folder(std::string& folder, fs::path file, fs::path counterpart) {
  if (!lies_below(file, folder)) return false;
  for (; file != folder && file.has_relative_path(); file = file.parent_path()) counterpart = counterpart.parent_path();
  folder = counterpart.string();
  return true;
}

std::set<fs::path> platform_bundle(const Platform& platform) {
  const InputRecord record;
  try {
    record_platform_files(platform);
  } catch (const InputError&) {  // the platform's own file is then reported as not copied
    return {};
  }
  std::set<fs::path> files;
  for (const InputFile& file : record.files()) files.insert(file.path);
  return files;
}

}  // namespace

StoredScenario::StoredScenario(const Scenario& scenario, Value resolved) {
  Bundle seen = python_bundle(scenario);
  each_application_folder(resolved, [&](const std::string& folder) { seen.insert(fs::path(folder) / "."); });
  add(seen);
  each_application_folder(resolved, [&](std::string& folder) {
    for (const InputCopy& each : copies_)
      if (move_folder(folder, each.original, each.copy)) return;
  });

  const Bundle platform = platform_bundle(scenario.platform);
  add(platform);
  seen.insert(platform.begin(), platform.end());

  // Each other input is a bundle of its own. Every path of a copied file then refers to the copy.
  each_text_in(resolved, [&](std::string& text) {
    if (!text.starts_with('/') || !scenario.files_read.contains(text)) return;
    const fs::path file(text);
    if (seen.insert(file).second) add({file});
    const auto copied = std::ranges::find(copies_, file, &InputCopy::original);
    if (copied != copies_.end()) text = copied->copy.string();
  });

  for (std::size_t i = 0; i < scenario.fault_wholes.size(); i++)
    if (const std::string& whole = scenario.fault_wholes[i]; !whole.empty())
      resolved.find("faults")->items.at(i).set(std::string(kPartOfKey), Value::scalar(whole, true));
  text_ = write_yaml(resolved);
}

/// Libraries read system files and credentials too. So data is copied only from the project, and never a hidden file.
StoredScenario::Bundle StoredScenario::python_bundle(const Scenario& scenario) {
  if (!scenario.python_inputs) return {};
  std::error_code ignored;
  Bundle files, data, folders;
  for (const fs::path& file : scenario.python_inputs()) {
    Bundle& bundle = scenario.files_read.contains(fs::weakly_canonical(file, ignored)) ? files : data;
    bundle.insert(file);
  }

  std::set<fs::path> project{fs::current_path(ignored), fs::weakly_canonical(scenario.file, ignored).parent_path()};
  for (const fs::path& file : files) project.insert(file.parent_path());

  for (const fs::path& file : data) {
    const auto holds = [&](const fs::path& folder) { return folder.has_relative_path() && lies_below(file, folder); };
    const auto folder = std::find_if(project.rbegin(), project.rend(), holds);
    if (folder == project.rend() || *folder == file) continue;
    if (fs::is_directory(file, ignored))
      folders.insert(file);
    else if (file.native().find("/.", folder->native().size()) == std::string::npos)
      files.insert(file);
    else
      note_missing(file, "hidden files can hold credentials");
  }

  for (const fs::path& folder : folders)
    if (const auto next = files.lower_bound(folder); next == files.end() || !lies_below(*next, folder))
      note_missing(folder, "Python code uses this folder, but has read no file in it");
  return files;
}

void StoredScenario::add(const Bundle& bundle) {
  if (bundle.empty()) return;

  const std::string_view others = bundle.size() > 1 ? "; the files that belong with it are left out too" : "";
  std::map<fs::path, std::shared_ptr<const std::string>> read;
  std::uint64_t bytes = 0;
  for (const fs::path& file : bundle) {
    if (file.filename() == ".") continue;  // a folder that the layout must include
    std::error_code gone;
    if (const std::uint64_t size = fs::file_size(file, gone); !gone) bytes += size;
    if (bytes > kCopiedBundleBytesMax)
      return note_missing(file, fmt::format("the limit is {} MiB{}", kCopiedBundleBytesMax >> 20, others));
    try {
      read[file] = read_input(file).text;
    } catch (const InputError& error) {
      return note_missing(file, fmt::format("{}{}", error.problem(), others));
    }
  }

  // A bundle whose names are taken goes into a numbered subfolder.
  const fs::path from = common_folder(bundle);
  fs::path into = kInputCopies;
  const auto is_taken = [&](const fs::path& file) {
    const fs::path top = into / *file.lexically_relative(from).begin();
    const auto next = contents_.lower_bound(top);
    return contents_.contains(into) || (next != contents_.end() && lies_below(next->first, top));
  };
  for (int number = 2; std::ranges::any_of(bundle, is_taken); number++)
    into = fs::path(kInputCopies) / std::to_string(number);

  for (const auto& [file, content] : read) {
    copies_.push_back({into / file.lexically_relative(from), file, scenario_hash(*content)});
    contents_[copies_.back().copy] = content;
  }
}

void StoredScenario::note_missing(const fs::path& file, const std::string& reason) {
  notes_.push_back({"input_not_copied",
                    fmt::format("the result folder has no copy of `{}`: {}", file.string(), reason),
                    {{"file", file.string()}}});
}

void StoredScenario::write_copies(const fs::path& folder) const {
  for (const InputCopy& each : copies_) {
    Output out(prepare_input_copy(folder, each));
    out.write(*contents_.at(each.copy));
    out.close();
  }
}

std::string with_original_inputs(const std::string& text, const std::vector<InputCopy>& copies) {
  Diagnostics reported_later;
  std::optional<Value> document = parse_yaml(text, reported_later);
  if (!document) return text;

  each_text_in(*document, [&](std::string& path) {
    for (const InputCopy& each : copies)
      if (path == each.copy.native()) path = each.original.string();
  });
  each_application_folder(*document, [&](std::string& folder) {
    for (const InputCopy& each : copies)
      if (move_folder(folder, each.copy, each.original)) return;
  });
  return write_yaml(*document);
}

}  // namespace conclave

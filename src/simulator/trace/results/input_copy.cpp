#include "simulator/trace/results/input_copy.hpp"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>

#include "simulator/trace/output.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

std::vector<InputCopy> copies_in_subfolder(const nlohmann::json& verdict, std::string_view subfolder) {
  std::vector<InputCopy> copies;
  if (!verdict.contains(subfolder)) return copies;
  for (const nlohmann::json& entry : verdict.at(subfolder)) {
    const auto member = [&](const char* key) {
      return entry.contains(key) && entry.at(key).is_string() ? entry.at(key).get<std::string>() : std::string();
    };
    const bool is_copied = entry.contains("copy");
    const fs::path copy = fs::path(member(is_copied ? "copy" : "place")).lexically_normal();
    if (!copy.empty() && *copy.begin() == subfolder)
      copies.push_back({copy, member("original"), member("hash"), is_copied});
  }
  return copies;
}

}  // namespace

nlohmann::ordered_json input_copies_value(const std::vector<InputCopy>& copies) {
  auto list = nlohmann::ordered_json::array();
  for (const InputCopy& each : copies)
    list.push_back({{each.is_copied ? "copy" : "place", each.copy.string()},
                    {"original", each.original.string()},
                    {"hash", each.hash}});
  return list;
}

std::vector<InputCopy> input_copies_in(const nlohmann::json& verdict) {
  return copies_in_subfolder(verdict, kInputCopies);
}

std::vector<InputCopy> all_copies_in(const nlohmann::json& verdict) {
  std::vector<InputCopy> copies = input_copies_in(verdict);
  std::ranges::move(copies_in_subfolder(verdict, kOutputCopies), std::back_inserter(copies));
  std::erase_if(copies, [](const InputCopy& each) { return !each.is_copied; });
  return copies;
}

void require_unedited(const fs::path& folder, const std::vector<InputCopy>& copies) {
  for (const InputCopy& each : copies) {
    const fs::path file = folder / each.copy;
    std::error_code ignored;
    const auto has_content = [&] {
      if (!fs::is_regular_file(file, ignored)) return false;
      std::ifstream stream(file, std::ios::binary);
      return scenario_hash({std::istreambuf_iterator<char>(stream), {}}) == each.hash;
    };
    if (fs::weakly_canonical(file, ignored) != file || (fs::exists(file, ignored) && !has_content()))
      throw OutputError(file,
                        "was edited or not written by a run, and would be replaced; move it, or choose another "
                        "folder with --out");
  }
}

void remove_input_copies(const fs::path& folder, const std::vector<InputCopy>& copies) {
  for (const InputCopy& each : copies) {
    if (std::error_code ignored; fs::weakly_canonical(folder / each.copy, ignored) != folder / each.copy) continue;
    ::unlink((folder / each.copy).c_str());
    for (fs::path above = each.copy.parent_path(); !above.empty(); above = above.parent_path())
      ::rmdir((folder / above).c_str());
  }
}

fs::path prepare_input_copy(const fs::path& folder, const InputCopy& copy) {
  fs::path file = folder / copy.copy;
  std::error_code error;
  fs::create_directories(file.parent_path(), error);
  if (error) throw OutputError(file.parent_path(), "cannot create the folder", error.value());
  return file;
}

}  // namespace conclave

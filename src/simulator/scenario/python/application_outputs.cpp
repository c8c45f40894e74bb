#include "simulator/scenario/python/application_outputs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <utility>

#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "simulator/scenario/python/shell_variables.hpp"

namespace conclave {

namespace {

ApplicationOutputs* current_application_outputs = nullptr;

}  // namespace

ApplicationOutputs::ApplicationOutputs(bool copies_data)
    : outer_(std::exchange(current_application_outputs, this)), copies_data_(copies_data) {}

ApplicationOutputs::~ApplicationOutputs() {
  current_application_outputs = outer_;
}

ApplicationOutputs* ApplicationOutputs::current() {
  return current_application_outputs;
}

void ApplicationOutputs::collect(const std::vector<Written>& files) {
  kept_.clear();  // a run asks for its advisories more than once
  left_out_.clear();
  withheld_.clear();
  add(files);
}

void ApplicationOutputs::add(const std::vector<Written>& files) {
  std::multimap<std::uintmax_t, const Written*> by_size;
  std::error_code unknown;  // the size is then the largest number, so the file is left out
  for (const Written& file : files) {
    if (file.holds_data && !copies_data_) {
      withheld_.push_back(file.name);
    } else {
      by_size.emplace(std::filesystem::file_size(file.path, unknown), &file);
    }
  }

  std::uint64_t bytes_left = kKeptOutputBytesMax;
  for (const auto& [name, content] : kept_) bytes_left -= std::min<std::uint64_t>(bytes_left, content.size());
  for (const auto& [size, file] : by_size) {
    std::ifstream stream;
    if (size <= bytes_left && kept_.size() < kKeptOutputFilesMax) stream.open(file->path, std::ios::binary);
    if (!stream.is_open()) {
      left_out_.push_back(file->name);
      continue;
    }

    std::string content(std::istreambuf_iterator<char>(stream), {});
    if (!copies_data_ && (concealed_values().occur_in(file->name) || concealed_values().occur_in(content))) {
      withheld_.push_back(file->name);
    } else {
      kept_[file->name] = std::move(content);
      bytes_left -= size;
    }
  }
}

std::optional<Advisory> ApplicationOutputs::note(std::string_view subfolder) const {
  if (kept_.empty() && left_out_.empty() && withheld_.empty()) return std::nullopt;
  std::vector<std::string> names;
  names.reserve(kept_.size());
  for (const auto& [name, content] : kept_) names.push_back(name);

  std::string text = "Python code wrote " + counted(kept_.size() + left_out_.size() + withheld_.size(), "file");
  if (!names.empty()) text += fmt::format("; `{}/` in the result folder has {}", subfolder, first_file_names(names));
  if (!left_out_.empty())
    text += fmt::format("; a run keeps at most {} readable files and {} MiB, so it has discarded {}",
                        kKeptOutputFilesMax, kKeptOutputBytesMax >> 20, first_file_names(left_out_));
  if (!withheld_.empty())
    text += fmt::format("; only `--copy-data` keeps {}, because your data files and variables can hold credentials",
                        first_file_names(withheld_));

  const std::size_t discarded = left_out_.size() + withheld_.size();
  return Advisory{"application_files", text, {{"kept", kept_.size()}, {"discarded", discarded}}};
}

std::string first_file_names(std::vector<std::string> names) {
  constexpr std::size_t kShown = 3;
  const std::string more = names.size() > kShown ? fmt::format(" and {} more", names.size() - kShown) : "";
  names.resize(std::min(names.size(), kShown));
  return fmt::format("`{}`{}", concealed_values().replaced_in(join_text(names, "`, `")), more);
}

}  // namespace conclave

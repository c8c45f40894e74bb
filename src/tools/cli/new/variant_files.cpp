#include "tools/cli/new/variant_files.hpp"

#include <fmt/format.h>

#include <sstream>
#include <system_error>
#include <utility>

#include "simulator/scenario/files/input_files.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kSupportFolder = "support";
constexpr std::string_view kQuotedInclude = "#include \"";

/// The path in a line such as `#include "path"`; empty if it is another line.
std::string quoted_include(const std::string& line) {
  if (!line.starts_with(kQuotedInclude)) return {};
  return line.substr(kQuotedInclude.size(), line.find('"', kQuotedInclude.size()) - kQuotedInclude.size());
}

std::string declarations_of_originals(const VariantNames& names) {
  std::string declarations;
  for (const auto& [before, after] : names.components())
    declarations += fmt::format("  conclave::declare_variant(\"{}\", \"{}\");\n", after, before);
  return fmt::format(
      "// Lets checkers and other components treat each copy like its original.\n\n"
      "#include \"core/variants.hpp\"\n\n"
      "// With this priority, it runs before any component is registered.\n"
      "[[gnu::constructor(101)]] static void declare_original_of_{}() {{\n{}}}\n",
      names.components().begin()->second, declarations);
}

}  // namespace

VariantFiles::VariantFiles(fs::path root, const fs::path& original) : root_(std::move(root)) {
  for (const fs::path& tree : {root_, root_ / kPublicHeaders}) add_originals(tree, original.lexically_relative(root_));
}

void VariantFiles::add_originals(const fs::path& tree, const fs::path& original) {
  const auto add = [&](const fs::path& file, const fs::path& folder) {
    if (fs::is_regular_file(tree / file) && (file.extension() == ".cpp" || file.extension() == ".hpp"))
      files_[file] = {file.lexically_relative(folder), *read_input(tree / file).text};
  };

  if (fs::is_directory(tree / original)) {
    for (const auto& entry : fs::recursive_directory_iterator(tree / original))
      add(entry.path().lexically_relative(tree), original);
  } else if (original.has_extension()) {
    for (const char* extension : {".cpp", ".hpp"})
      add(fs::path(original).replace_extension(extension), original.parent_path());
  }
}

void VariantFiles::add_support() {
  for (const std::string& source : sources()) add_support_of(source);
}

void VariantFiles::add_support_of(const std::string& source) {
  const auto add = [this](const fs::path& file, const std::string& text) {
    if (files_.try_emplace(file, File{kSupportFolder / file, text}).second) add_support_of(text);
  };

  std::istringstream lines(source);
  for (std::string line; std::getline(lines, line);) {
    const std::string header = quoted_include(line);
    if (header.empty() || files_.contains(header)) continue;

    // A header in a folder named `detail` is installed only as the private part of a public class.
    const fs::path installed = root_ / kPublicHeaders / header;
    const bool is_installed = fs::exists(installed);
    if (is_installed && header.find("/detail/") == std::string::npos) continue;
    const std::string declarations = *read_input(is_installed ? installed : root_ / header).text;
    add(header, declarations);

    std::error_code no_sources;
    for (const auto& entry : fs::directory_iterator((root_ / header).parent_path(), no_sources)) {
      if (entry.path().extension() != ".cpp") continue;
      const std::string text = *read_input(entry.path()).text;
      if (implements_header(text, declarations)) add(entry.path().lexically_relative(root_), text);
    }
  }
}

std::vector<std::string> VariantFiles::sources() const {
  std::vector<std::string> texts;
  texts.reserve(files_.size());
  for (const auto& [path, file] : files_) texts.push_back(file.text);
  return texts;
}

TextsByPath VariantFiles::renamed(const VariantNames& names) const {
  TextsByPath texts{{fs::path(kSupportFolder) / "originals.cpp", declarations_of_originals(names)}};
  for (const auto& [path, file] : files_) {
    const std::string text = with_local_includes(file);
    const bool is_supporting_source = *file.place.begin() == kSupportFolder && path.extension() == ".cpp";
    texts[file.place] = names.renamed(is_supporting_source ? names.without_library_members(text) : text);
  }
  return texts;
}

std::string VariantFiles::with_local_includes(const File& file) const {
  std::istringstream lines(file.text);
  std::string text;
  for (std::string line; std::getline(lines, line); text += line + '\n') {
    const std::string header = quoted_include(line);
    if (const auto copied = files_.find(header); copied != files_.end())
      line.replace(kQuotedInclude.size(), header.size(),
                   copied->second.place.lexically_relative(file.place.parent_path()).string());
  }
  return text;
}

}  // namespace conclave

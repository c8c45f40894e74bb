#include "cli/new_variant.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "cli/variant_names.hpp"
#include "core/diagnostics.hpp"
#include "core/user_error.hpp"
#include "scenario/files/input_files.hpp"
#include "trace/output.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kPublicHeaderList = "cmake/public_headers.txt";
constexpr std::string_view kVariantPattern = "variants/*.cpp";
constexpr std::string_view kExpectedOriginal =
    "expected a folder or a .cpp file in Conclave's sources, such as conclave/src/protocols/consensus/tendermint";

/// The folder `src` that holds the path.
fs::path source_root_above(const fs::path& original) {
  for (fs::path folder = original.parent_path(); folder.has_relative_path(); folder = folder.parent_path())
    if (fs::exists(folder / kPublicHeaderList)) return folder;
  throw UserError(fmt::format("--of: {} is not part of Conclave\n      = {}", original.string(), kExpectedOriginal));
}

void require_original(const fs::path& original) {
  if (fs::exists(original)) return;
  std::vector<std::string> siblings;
  std::error_code missing;
  for (const auto& entry : fs::directory_iterator(original.parent_path(), missing))
    siblings.push_back(entry.path().filename());
  std::ranges::sort(siblings);
  throw UserError(fmt::format(
      "--of: cannot find {}\n      = {}", original.string(),
      siblings.empty() ? std::string(kExpectedOriginal) : suggestion(original.filename().string(), siblings)));
}

/// The files of a variant. They include each other by relative paths, so a project needs no include directory for them.
class VariantFiles {
 public:
  /// Requires a canonical path that exists.
  explicit VariantFiles(const fs::path& original) : root_(source_root_above(original)) {
    std::istringstream listed(*read_input(root_ / kPublicHeaderList).text);
    for (std::string header; listed >> header;) installed_.insert(header);
    if (fs::is_directory(original)) {
      for (const auto& entry : fs::recursive_directory_iterator(original)) add_own(entry.path(), original);
    } else {
      for (const char* extension : {".cpp", ".hpp"})
        add_own(fs::path(original).replace_extension(extension), original.parent_path());
    }
  }

  std::vector<std::string> own_sources() const {
    std::vector<std::string> sources;
    sources.reserve(own_.size());
    for (const auto& [file, place] : own_) sources.push_back(*read_input(root_ / file).text);
    return sources;
  }

  /// The text of each file, by its path in the variant's folder.
  const std::map<fs::path, std::string>& copy(const VariantNames& names) {
    for (const auto& [file, place] : own_) copies_[place] = names.renamed(with_local_includes(file, place));
    return copies_;
  }

 private:
  void add_own(const fs::path& file, const fs::path& folder) {
    if (fs::is_regular_file(file) && (file.extension() == ".cpp" || file.extension() == ".hpp"))
      own_[file.lexically_relative(root_)] = file.lexically_relative(folder);
  }

  /// A private header keeps its names, because the library defines what it declares.
  fs::path copy_private(const fs::path& header) {
    fs::path place = "private" / header;
    if (copies_.try_emplace(place).second) copies_[place] = with_local_includes(header, place);
    return place;
  }

  std::string with_local_includes(const fs::path& file, const fs::path& place) {
    constexpr std::string_view kInclude = "#include \"";
    const bool is_own = own_.contains(file) && own_.at(file) == place;
    std::istringstream lines(*read_input(root_ / file).text);
    std::string text;
    for (std::string line; std::getline(lines, line); text += line + '\n') {
      if (!line.starts_with(kInclude)) continue;
      const std::string header = line.substr(kInclude.size(), line.find('"', kInclude.size()) - kInclude.size());
      const bool includes_own = is_own && own_.contains(header);
      if (!includes_own && installed_.contains(header)) continue;
      const fs::path copied = includes_own ? own_.at(header) : copy_private(header);
      line.replace(kInclude.size(), header.size(), copied.lexically_relative(place.parent_path()).string());
    }
    return text;
  }

  const fs::path root_;
  std::set<std::string> installed_;
  std::map<fs::path, fs::path> own_;  ///< the place of each file that is renamed, by its path below `root_`
  std::map<fs::path, std::string> copies_;
};

void print_variant_steps(const fs::path& target, const VariantNames& names) {
  for (const auto& [before, after] : names.components())
    fmt::print("{}/ holds `{}`, a copy of `{}`\n", target.string(), after, before);
  if (!fs::exists("CMakeLists.txt") || read_input("CMakeLists.txt").text->find(kVariantPattern) == std::string::npos)
    fmt::print(
        "\nAdd it to your program in CMakeLists.txt:\n\n"
        "  file(GLOB_RECURSE variants CONFIGURE_DEPENDS {})\n"
        "  target_sources(YOUR_PROGRAM PRIVATE ${{variants}})\n",
        kVariantPattern);
  fmt::print(
      "\nEdit its files, except those in private/, and build the project:\n\n  cmake -B build && cmake --build "
      "build\n");
}

}  // namespace

void create_variant(const std::string& name, const fs::path& original) {
  require_original(original);
  const fs::path source = fs::canonical(original), target = fs::path("variants") / name;
  if (fs::exists(target)) throw UserError(fmt::format("{} exists already", target.string()));
  VariantFiles files(source);
  const VariantNames names(files.own_sources(), source.stem(), name);
  if (names.components().empty())
    throw UserError(fmt::format("--of: {} registers no component under a literal name\n      = {}", original.string(),
                                kExpectedOriginal));
  for (const auto& [place, text] : files.copy(names)) {
    fs::create_directories((target / place).parent_path());
    Output file(target / place);
    file.write(text);
    file.close();
  }
  print_variant_steps(target, names);
}

}  // namespace conclave

#include "tools/cli/new/new_variant.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <charconv>
#include <set>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/diagnostics.hpp"
#include "core/user_error.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/trace/output.hpp"
#include "tools/cli/new/variant_files.hpp"
#include "tools/cli/new/variant_names.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kShippedSearches = "docs/templates/searches";
constexpr std::string_view kVariantPattern = "variants/*.cpp";
constexpr std::string_view kExpectedOriginal =
    "expected a folder or a .cpp file in Conclave's sources, such as conclave/src/protocols/consensus/tendermint";

/// The folder `src` that holds the path; empty if there is none.
fs::path source_root_above(const fs::path& original) {
  std::error_code unreadable;
  for (fs::path folder = original.parent_path(); folder.has_relative_path(); folder = folder.parent_path())
    if (fs::exists(folder / kPublicHeaders, unreadable)) return folder;
  return {};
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

/// Sources of which no working copy can be made.
struct RefusedOriginal {
  const char* pattern;      ///< The pattern of the path below `src`, for fnmatch().
  std::string_view reason;  ///< empty for an exception to the later rows
  std::string_view remedy = kExpectedOriginal;
};

constexpr RefusedOriginal kRefusedOriginals[] = {
    {"protocols/hierarchy/schedulers/backfill.*", "the members implement its rule, and find it by its name",
     "copy another scheduler from protocols/hierarchy/schedulers, or write one in Python"},
    {"protocols/hierarchy/schedulers*", ""},
    {"protocols/hierarchy*", "the members and owners of a hierarchy share their types and options with the library",
     "copy a scheduler from protocols/hierarchy/schedulers, write a scheduler or a job model in Python, or replace the "
     "members with `conclave new protocol NAME --family hierarchy`"},
    {"protocols/models*", "callers and checkers find providers and voters by their names",
     "write an agent that calls models in Python"},
    {"protocols/programs*", "it hosts external programs"},
    {"protocols/maelstrom*", "it is the test harness of external programs"},
    {"protocols/delivery/traffic.*", "it is the test harness of the layers",
     "put the layer `witness` around a protocol of your own"},
    {"protocols/consensus", "it holds several protocols and the client that they share"},
    {"protocols/delivery", "it holds all layers and their test harness",
     "expected one of its folders, such as protocols/delivery/reliable"},
    {"protocols/*", ""},
    {"*", "it is not below src/protocols"}};

void require_copyable(const fs::path& below_root) {
  const RefusedOriginal& rule = *std::ranges::find_if(
      kRefusedOriginals, [&](const auto& each) { return fnmatch(each.pattern, below_root.c_str(), 0) == 0; });
  if (!rule.reason.empty())
    throw UserError(
        fmt::format("--of: cannot copy {}, because {}\n      = {}", below_root.string(), rule.reason, rule.remedy));
}

void require_whole_component(const fs::path& original, const VariantNames& names) {
  if (names.components().empty())
    throw UserError(fmt::format("--of: {} registers no component under a literal name\n      = {}", original.string(),
                                kExpectedOriginal));
  if (!fs::is_directory(original) &&
      !defines_its_component(*read_input(fs::path(original).replace_extension(".cpp")).text))
    throw UserError(fmt::format("--of: {} has only a part of the code of `{}`\n      = expected its folder, {}",
                                original.string(), names.components().begin()->first,
                                fs::canonical(original).parent_path().string()));
}

void require_free_names(const std::string& name, const VariantNames& names, const fs::path& root) {
  std::set<std::string> taken;
  for (const auto& [before, after] : names.components())
    if (std::ranges::count(all_components(), after, &ComponentInfo::name) > 0 && after != name) taken.insert(after);
  for (const auto& entry : fs::recursive_directory_iterator(root))
    if (entry.path().extension() == ".hpp") taken.insert(names.clash_with(*read_input(entry.path()).text));
  taken.erase("");

  if (!taken.empty())
    throw UserError(
        fmt::format("a copy named `{0}` would define `{1}`, which Conclave has already\n"
                    "      = choose another name, such as `my_{0}`",
                    name, *taken.begin()));
}

/// The rest of the line after the first occurrence of the key; empty if there is none.
std::string_view text_after_key(std::string_view scenario, std::string_view key) {
  const std::size_t at = scenario.find(key);
  return at == scenario.npos ? "" : scenario.substr(0, scenario.find('\n', at + key.size())).substr(at + key.size());
}

/// The shipped searches that list a copied component. They are edited as texts, so that they keep their comments.
TextsByPath variant_searches(const fs::path& shipped, const VariantNames& names, const fs::path& target) {
  constexpr std::string_view kSubjects = "\nx-components:", kBudget = "schedules: ";
  if (!fs::is_directory(shipped))
    throw UserError(fmt::format("--of: cannot find {}\n      = expected all sources of this version of Conclave",
                                shipped.string()));

  TextsByPath searches;
  for (const auto& entry : fs::directory_iterator(shipped)) {
    if (entry.path().extension() != ".yaml") continue;
    const std::string text = *read_input(entry.path()).text, copy = names.renamed_scenario(text);
    if (text_after_key(text, kSubjects) != text_after_key(copy, kSubjects))
      searches[target / entry.path().filename()] = copy;
  }

  // Each shipped search takes about a CPU minute, and so should all those of one variant together.
  for (auto& [file, text] : searches) {
    const std::string_view budget = text_after_key(text, kBudget);
    std::size_t schedules = 0;
    const char* end = std::from_chars(budget.data(), budget.data() + budget.size(), schedules).ptr;
    if (schedules >= searches.size())
      text.replace(text.find(kBudget) + kBudget.size(), static_cast<std::size_t>(end - budget.data()),
                   std::to_string(schedules / searches.size()));
  }
  return searches;
}

/// Requires that none of the files exists.
void write_all_or_nothing(const TextsByPath& texts) {
  std::vector<fs::path> created;
  try {
    for (const auto& [path, text] : texts) {
      fs::path folder;
      std::error_code reported_by_output;
      for (const fs::path& part : path.parent_path())
        if (fs::create_directory(folder /= part, reported_by_output)) created.push_back(folder);
      created.push_back(path);
      Output file(path);
      file.write(text);
      file.close();
    }
  } catch (...) {
    for (std::error_code ignored; !created.empty(); created.pop_back()) fs::remove(created.back(), ignored);
    throw;
  }
}

void print_variant_searches(const fs::path& folder, std::size_t searches, std::size_t kept) {
  if (searches == 0)
    return fmt::print("No test runs it yet, because its original has no search scenario. Add one to scenarios/.\n");
  fmt::print("{}/ holds {} for bugs in it{}\n", folder.string(),
             searches == 1 ? "a search" : fmt::format("{} searches", searches),
             kept == 0 ? "" : fmt::format("; {} existed already and stayed unchanged", kept));
}

void print_variant_steps() {
  if (!fs::exists("CMakeLists.txt") || read_input("CMakeLists.txt").text->find(kVariantPattern) == std::string::npos)
    fmt::print(
        "\nAdd it to your program in CMakeLists.txt:\n\n"
        "  file(GLOB_RECURSE variants CONFIGURE_DEPENDS {})\n"
        "  target_sources(YOUR_PROGRAM PRIVATE ${{variants}})\n",
        kVariantPattern);
  fmt::print(
      "\nEdit its files, then build and test the project:\n\n"
      "  cmake -B build && cmake --build build\n  ctest --test-dir build --output-on-failure\n");
}

}  // namespace

void create_variant(const std::string& name, const fs::path& original) {
  require_original(original);
  const fs::path source = fs::canonical(original), root = source_root_above(source);
  if (root.empty())
    throw UserError(fmt::format("--of: {} is not part of Conclave\n      = {}", source.string(), kExpectedOriginal));
  const fs::path target = fs::path("variants") / name, scenarios = fs::path("scenarios") / name;
  if (fs::exists(target)) throw UserError(fmt::format("{} exists already", target.string()));
  require_copyable(source.lexically_relative(root));

  VariantFiles files(root, source);
  require_whole_component(original, VariantNames(files.sources(), source.stem(), name));
  files.add_support();
  const VariantNames names(files.sources(), source.stem(), name);
  require_free_names(name, names, root);

  TextsByPath texts = variant_searches(root.parent_path() / kShippedSearches, names, scenarios);
  const std::size_t searches = texts.size();
  // The scenarios of an earlier copy may have been edited.
  std::erase_if(texts, [](const auto& search) { return fs::exists(search.first); });
  const std::size_t kept = searches - texts.size();
  for (const auto& [place, text] : files.renamed(names)) texts[target / place] = text;
  write_all_or_nothing(texts);

  for (const auto& [before, after] : names.components())
    fmt::print("{}/ holds `{}`, a copy of `{}`\n", target.string(), after, before);
  print_variant_searches(scenarios, searches, kept);
  print_variant_steps();
}

}  // namespace conclave

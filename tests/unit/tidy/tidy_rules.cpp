// The rules of the style test.

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <regex>
#include <set>
#include <span>
#include <sstream>

#include "unit/tidy/tidy.hpp"

namespace conclave::tidy {

namespace fs = std::filesystem;

namespace {

/// The folders of src. Each may include only earlier ones, and the three kinds of component do not include each other.
const std::map<std::string, int> kLevels{{"core", 0},      {"words", 1},     {"protocols", 2}, {"faults", 2},
                                         {"observers", 2}, {"simulator", 3}, {"python", 4},    {"tools", 5}};

/// Modules that a module may include, besides itself.
const std::map<std::string, std::set<std::string>> kArrows{
    {"core", {}},
    {"host", {"core"}},
    {"words", {"core"}},
    {"ledgers", {"core"}},
    {"ledgers/FAMILY", {"core", "words", "ledgers"}},
    {"protocols", {"core", "words"}},
    {"programs", {"core", "words"}},
    {"behaviours", {"core", "host", "words"}},
    {"links", {"core"}},
    {"checkers", {"core", "words", "ledgers", "ledgers/FAMILY"}},
    {"outcomes", {"core", "words", "ledgers", "ledgers/FAMILY"}},
    {"trace", {"core"}},
    {"import", {"core"}},
    {"scenario", {"core", "host", "import"}},
    {"engine", {"core", "host", "ledgers", "links", "import", "scenario", "trace"}},
    {"process", {"core", "trace"}},
    {"python", {"core", "words", "ledgers", "protocols", "scenario", "process"}},
    {"run", {"core", "host", "ledgers", "import", "scenario", "trace", "engine", "process"}},
    {"regression", {"core", "scenario", "trace", "process", "run", "explorer"}},
    {"sweep", {"core", "ledgers", "import", "scenario", "trace", "engine", "process", "programs", "run"}},
    {"explorer", {"core", "words", "ledgers", "scenario", "trace", "engine", "process", "run", "report"}},
    {"report", {"core", "ledgers", "scenario", "trace", "process", "run", "sweep"}},
    {"cli",
     {"core", "words", "ledgers", "scenario", "trace", "engine", "process", "run", "regression", "sweep", "explorer",
      "report"}},
};

/// Libraries that only some modules may include.
const std::map<std::string, std::set<std::string>> kLibraries{{"simgrid", {"engine"}},
                                                              {"xbt", {"engine"}},
                                                              {"yaml-cpp", {"scenario"}},
                                                              {"CLI", {"cli"}},
                                                              {"SQLiteCpp", {"sweep"}},
                                                              {"sqlite3.h", {"sweep"}},
                                                              {"zstd.h", {"trace", "report"}},
                                                              {"sodium.h", {"core"}},
                                                              {"seccomp.h", {"process"}},
                                                              {"duktape.h", {"report"}},
                                                              {"xxhash.h", {"core"}},
                                                              {"utf8proc.h", {"core", "import"}},
                                                              {"pugixml.hpp", {"import"}},
                                                              {"boost", {"regression", "run", "sweep"}}};

constexpr std::string_view kPublicHeaders = "src/include/conclave/";

/// The folder of src that holds each module which is not such a folder itself.
const std::map<std::string, std::string> kParents{
    {"host", "core"},          {"programs", "protocols"}, {"behaviours", "faults"},  {"links", "faults"},
    {"ledgers", "observers"},  {"checkers", "observers"}, {"outcomes", "observers"}, {"import", "simulator"},
    {"scenario", "simulator"}, {"trace", "simulator"},    {"engine", "simulator"},   {"process", "simulator"},
    {"run", "simulator"},      {"cli", "tools"},          {"sweep", "tools"},        {"explorer", "tools"},
    {"report", "tools"},       {"regression", "tools"}};

/// The path by which a file of src is included.
std::string include_path(const std::string& path) {
  return path.substr(path.starts_with(kPublicHeaders) ? kPublicHeaders.size() : std::string_view("src/").size());
}

/// The module of a file of src, or an empty string. A public header belongs to the module of its sources, and the
/// families' folders of ledgers form one module.
std::string module_of(const std::string& path) {
  if (!path.starts_with("src/")) return {};
  std::vector<std::string> parts;
  for (const fs::path& part : fs::path(include_path(path))) parts.push_back(part.string());

  if (parts.size() > 2 && kParents.contains(parts[1]) && kParents.at(parts[1]) == parts[0]) parts.erase(parts.begin());
  if (parts[0] != "ledgers" && parts[0] != "observe") return parts[0];
  return parts.size() > 2 ? "ledgers/FAMILY" : "ledgers";
}

std::string folder_of(const std::string& module) {
  const auto parent = kParents.find(module.substr(0, module.find('/')));
  return parent == kParents.end() ? module : parent->second;
}

bool is_word(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) || c == '_';
}

/// Where `word` stands in `line` as a whole word, or npos.
std::size_t find_word(std::string_view line, std::string_view word) {
  for (std::size_t at = line.find(word); at != std::string_view::npos; at = line.find(word, at + 1)) {
    const std::size_t end = at + word.size();
    const bool begins = at == 0 || !is_word(line[at - 1]);
    const bool ends = !is_word(word.back()) || end == line.size() || !is_word(line[end]);
    if (begins && ends) return at;
  }
  return std::string_view::npos;
}

/// Columns of a line: characters, not bytes.
std::size_t columns(const std::string& line) {
  return static_cast<std::size_t>(
      std::count_if(line.begin(), line.end(), [](char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }));
}

/// True if a block whose text up to the brace is `head` is one whose length is not a function's: a namespace, a type, a
/// table of values.
bool is_container(std::string_view head) {
  for (const std::string_view word : {"namespace", "class", "struct", "union", "enum"}) {
    const std::size_t at = find_word(head, word);
    if (at == std::string_view::npos) continue;
    const auto before = head.substr(0, at);
    const bool parameter =
        std::count(before.begin(), before.end(), '(') > std::count(before.begin(), before.end(), ')');
    if (!parameter && head.find('(', at) == std::string_view::npos) return true;
  }
  const std::size_t last = head.find_last_not_of(" \n");
  return last == std::string_view::npos || head[last] == '=' || head[last] == ',' || head[last] == '(' ||
         head.find('(') == std::string_view::npos;
}

}  // namespace

// What may include what.

std::vector<std::string> upward_arrows() {
  std::vector<std::string> upward;
  for (const auto& [module, included] : kArrows)
    for (const std::string& other : included)
      if (folder_of(other) != folder_of(module) && kLevels.at(folder_of(other)) >= kLevels.at(folder_of(module)))
        upward.push_back(fmt::format("{} -> {}", module, other));
  return upward;
}

Findings arrow_rule(const Source& file) {
  static const std::regex kInclude(R"re(^\s*#\s*include\s+(["<])(([^/">]+)[^">]*)[">])re");
  const std::string module = module_of(file.path);
  if (module.empty()) return {};
  const auto arrows = kArrows.find(module);
  if (arrows == kArrows.end()) return {{0, fmt::format("the module {} is unknown to kArrows", module)}};
  Findings found;
  const std::vector<std::string> lines = lines_of(file.text);
  for (std::size_t i = 0; i < lines.size(); i++) {
    std::smatch include;
    if (!std::regex_search(lines[i], include, kInclude)) continue;
    const std::string first = include[1] == "\"" ? module_of("src/" + include.str(2)) : include.str(3);
    if (include[2] == "fmt/core.h") {
      found.push_back({i, "include <fmt/format.h>: since fmt 12, <fmt/core.h> does not declare fmt::format"});
    } else if (include[1] == "\"") {
      if (first != module && !arrows->second.contains(first))
        found.push_back({i, fmt::format("{} must not include {}", module, first)});
    } else if (const auto library = kLibraries.find(first);
               library != kLibraries.end() && !library->second.contains(module)) {
      found.push_back({i, fmt::format("only {} includes {}", fmt::join(library->second, " and "), first)});
    }
  }
  return found;
}

// Banned words.

const std::vector<Ban> kBans{
    {"std::rand", "Random from the View, or a Stream"},
    {"rand(", "Random from the View, or a Stream"},
    {"srand", "a Stream of the scenario's seed"},
    {"random_device", "a Stream of the scenario's seed"},
    {"mt19937", "Random"},
    {"mt19937_64", "Random"},
    {"minstd_rand", "Random"},
    {"default_random_engine", "Random"},
    {"uniform_int_distribution", "Random::below"},
    {"uniform_real_distribution", "Random::below with integers"},
    {"bernoulli_distribution", "Random::hits"},
    {"normal_distribution", "an inverse of the distribution over words of a Stream"},
    {"exponential_distribution", "an inverse of the distribution over words of a Stream"},
    {"poisson_distribution", "an inverse of the distribution over words of a Stream"},
    {"discrete_distribution", "Random::below and running sums"},
    {"std::shuffle", "a shuffle by Random::below"},
    {"random_shuffle", "a shuffle by Random::below"},
    {"std::sample", "a choice by Random::below"},
    {"std::hash", "hash64 (core/hash.hpp)"},
    {"unordered_map",
     "std::map or a sorted vector: its order would reach the results",
     {"src/simulator/scenario/document/yaml_parse.cpp"}},  // looked up, never walked
    {"unordered_set", "std::set or a sorted vector: its order would reach the results"},
    {"unordered_multimap", "std::multimap: its order would reach the results"},
    {"system_clock", "View::now", {"src/tools/cli/", "src/tools/sweep/cluster/"}},
    {"steady_clock",
     "View::now",
     {"src/tools/cli/", "src/simulator/process/", "src/tools/sweep/running/runner",
      "src/tools/sweep/running/held_runs", "src/protocols/programs/program"}},
    {"high_resolution_clock", "View::now"},
    {"std::time", "View::now", {"src/tools/cli/"}},
    {"time(nullptr", "View::now", {"src/tools/cli/"}},
    {"time(NULL", "View::now", {"src/tools/cli/"}},
    {"gettimeofday", "View::now"},
    {"clock_gettime", "View::now"},
    {"sleep_for", "a timer", {"src/tools/sweep/storage/store"}},  // It waits for readers of the database.
    {"getenv",
     "an option of the scenario or of the command line",
     {"src/tools/cli/", "src/tools/regression/test_tap", "src/simulator/process/", "src/tools/sweep/cluster/"}},
};

Findings ban_rule(const Source& file) {
  if (module_of(file.path).empty()) return {};
  Findings found;
  const std::vector<std::string> lines = lines_of(file.code);
  for (const Ban& ban : kBans) {
    const auto covers = [&](std::string_view beginning) { return file.path.starts_with(beginning); };
    if (std::any_of(ban.allowed.begin(), ban.allowed.end(), covers)) continue;
    for (std::size_t i = 0; i < lines.size(); i++)
      if (find_word(lines[i], ban.word) != std::string_view::npos)
        found.push_back({i, fmt::format("{} is banned, use {}", ban.word, ban.instead)});
  }
  return found;
}

// Leftovers. The words are put together from parts, or this file would break its own rules.

Findings skip_rule(const Source& file) {
  Findings found;
  const std::vector<std::string> lines = lines_of(file.code);
  for (std::size_t i = 0; i < lines.size(); i++)
    for (const char* word : {"skip(", "may_fail", "should_fail", "expected_failures"})
      if (find_word(lines[i], "doctest") != std::string_view::npos && lines[i].find(word) != std::string::npos)
        found.push_back({i, "tests are mended or removed, never skipped or excused"});
  return found;
}

/// Approx adds its scale, 1 by default, to the magnitude of the value. That makes the tolerance for small values huge.
Findings approx_rule(const Source& file) {
  Findings found;
  for (std::size_t at = file.code.find("Approx("); at != std::string::npos; at = file.code.find("Approx(", at + 1))
    if (file.code.substr(at, file.code.find(';', at) - at).find(".scale(") == std::string::npos)
      found.push_back({static_cast<std::size_t>(std::count(file.code.data(), file.code.data() + at, '\n')),
                       "Approx needs .scale(0)"});
  return found;
}

Findings leftover_rule(const Source& file) {
  static const std::string kMarks[] = {std::string("TO") + "DO", std::string("FIX") + "ME", std::string("XX") + "X"};
  Findings found;
  const std::vector<std::string> lines = lines_of(file.text);
  for (std::size_t i = 0; i < lines.size(); i++)
    for (const std::string& mark : kMarks)
      if (find_word(lines[i], mark) != std::string_view::npos) found.push_back({i, mark + " left in the code"});
  return found;
}

// Sizes.

Findings line_rule(const Source& file) {
  Findings found;
  const std::vector<std::string> lines = lines_of(without_raw_literals(file.text));
  for (std::size_t i = 0; i < lines.size(); i++)
    if (columns(lines[i]) > kColumnsMax)
      found.push_back({i, fmt::format("{} columns, {} at most", columns(lines[i]), kColumnsMax)});
  return found;
}

/// False for a blank line, and for one that holds only a comment.
static bool has_code(std::string_view line) {
  const std::size_t first = line.find_first_not_of(' ');
  return first != std::string_view::npos && !line.substr(first).starts_with("//");
}

Findings function_rule(const Source& file) {
  struct Block {
    std::size_t line;
    bool function;
  };
  Findings found;
  std::vector<Block> open;
  const std::vector<std::string> text = lines_of(file.text);
  std::size_t line = 0, head = 0;
  for (std::size_t i = 0; i < file.code.size(); i++) {
    const char c = file.code[i];
    if (c == '\n') line++;
    if (c == '{') open.push_back({line, !is_container(std::string_view(file.code).substr(head, i - head))});
    if (c == '}' && !open.empty()) {
      const auto block = std::span(text).subspan(open.back().line, line - open.back().line + 1);
      const auto lines = static_cast<std::size_t>(std::ranges::count_if(block, has_code));
      if (open.back().function && lines > kFunctionLinesMax)
        found.push_back(
            {open.back().line, fmt::format("a function of {} lines of code, {} at most", lines, kFunctionLinesMax)});
      open.pop_back();
    }
    if (c == '{' || c == '}' || c == ';') head = i + 1;
  }
  return found;
}

// Headers.

Findings header_rule(const Source& file) {
  if (!file.path.ends_with(".hpp") || file.text.find("#pragma once") != std::string::npos) return {};
  return {{0, "a header needs #pragma once"}};
}

const std::vector<Rule> kRules{
    {"arrows", arrow_rule},       {"bans", ban_rule},          {"skipped tests", skip_rule},
    {"leftovers", leftover_rule}, {"line length", line_rule},  {"function length", function_rule},
    {"headers", header_rule},     {"tolerances", approx_rule},
};

// Rules about the tree as a whole.

bool covered(const std::string& path, const std::string& cmake) {
  static const std::regex kGlob(R"re(file\(\s*(GLOB_RECURSE|GLOB)\s+\w+\s+CONFIGURE_DEPENDS\s+([^)]*)\))re");
  for (auto glob = std::sregex_iterator(cmake.begin(), cmake.end(), kGlob); glob != std::sregex_iterator(); ++glob) {
    std::istringstream patterns((*glob)[2]);
    for (std::string pattern; patterns >> pattern;) {
      const fs::path folder = fs::path(pattern).parent_path(), parent = fs::path(path).parent_path();
      const bool below = (*glob)[1] == "GLOB_RECURSE" && path.starts_with(folder.generic_string() + "/");
      if (pattern.ends_with("/*.cpp") && (parent == folder || below)) return true;
    }
  }
  return false;
}

std::vector<std::string> dead_headers(const std::vector<Source>& files) {
  std::vector<std::string> dead;
  for (const Source& header : files) {
    if (!header.path.starts_with("src/") || !header.path.ends_with(".hpp")) continue;
    const std::string include = "#include \"" + include_path(header.path) + "\"";
    const auto names_it = [&](const Source& file) { return file.text.find(include) != std::string::npos; };
    if (std::none_of(files.begin(), files.end(), names_it)) dead.push_back(header.path);
  }
  return dead;
}

std::vector<std::string> doubled_types(const std::vector<Source>& files) {
  static const std::regex kType(R"re(^(?:struct|class|enum class) (\w+)(?: final)?(?: :[^\n;]*)? \{)re");
  std::map<std::string, std::string> first;
  std::vector<std::string> doubled;
  for (const Source& header : files) {
    if (!header.path.starts_with("src/") || !header.path.ends_with(".hpp")) continue;
    for (const std::string& line : lines_of(header.code)) {
      std::smatch type;
      if (!std::regex_search(line, type, kType)) continue;
      const auto [known, fresh] = first.try_emplace(type[1], header.path);
      if (!fresh) doubled.push_back(fmt::format("{}: {} and {}", type[1].str(), known->second, header.path));
    }
  }
  return doubled;
}

}  // namespace conclave::tidy

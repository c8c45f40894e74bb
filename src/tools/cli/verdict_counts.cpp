#include "tools/cli/verdict_counts.hpp"

#include <fmt/format.h>

#include <map>

#include "core/text/wording.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/judge/expectations.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/style.hpp"

namespace conclave {

namespace {

std::vector<VerdictTally::Count> by_first_seed(const VerdictTally::Counts& counts) {
  std::multimap<std::uint64_t, VerdictTally::Count> sorted;
  for (const auto& [key, count] : counts) sorted.emplace(count.first.seed, count);
  std::vector<VerdictTally::Count> list;
  list.reserve(sorted.size());
  for (const auto& [seed, count] : sorted) list.push_back(count);
  return list;
}

}  // namespace

std::string SeededScenario::command(std::uint64_t seed) const {
  std::string line =
      fmt::format("{} run {}{} --seed {}", program_name(), shell_word(typed_name(file)), swarm ? " --swarm" : "", seed);
  for (const std::string& change : set) line += " --set " + shell_word(change);
  return line;
}

std::string SeededScenario::failing_command(std::uint64_t seed, const RunVerdict& verdict) const {
  const bool is_strict = std::ranges::count(set, "strict=true") > 0;
  return command(seed) + (!is_strict && fails_only_expectations(verdict) ? " --strict" : "");
}

std::string counts_text(const VerdictTally& tally, std::string_view indent, std::string_view file) {
  std::string lines;
  const auto add = [&](const VerdictTally::Counts& counts, const std::string& label) {
    for (const VerdictTally::Count& count : by_first_seed(counts))
      lines += fmt::format("{}{} in {}{}{}, first with seed {}: {}\n", indent, label, counted(count.runs, "run"),
                           file.empty() ? "" : " of ", file, count.first.seed, count.text);
  };

  const std::string mark = Style(colour_allowed(stdout)).red("!");
  add(tally.missed_expectations, mark + " expectation missed");
  add(tally.warnings, mark + " warning");
  add(tally.notes, "  note");
  return lines;
}

void add_counts_json(const VerdictTally& tally, const SeededScenario& scenario, nlohmann::ordered_json& object) {
  const auto add = [&](const VerdictTally::Counts& counts, const char* list, const char* name, const char* words) {
    if (!object.contains(list)) object[list] = nlohmann::ordered_json::array();
    for (const VerdictTally::Count& count : by_first_seed(counts))
      object[list].push_back({{"file", scenario.file},
                              {"runs", count.runs},
                              {"seed", count.first.seed},
                              {words, count.text},
                              {name, count.name},
                              {"repeat", scenario.command(count.first.seed)}});
  };

  add(tally.warnings, "warnings", "kind", "warning");
  add(tally.notes, "notes", "kind", "note");
  add(tally.missed_expectations, "missed_expectations", "name", "detail");
}

}  // namespace conclave

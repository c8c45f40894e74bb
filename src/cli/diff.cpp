// conclave diff A B: the first event at which two runs part, and what led to it on either side. A and B are folders of
// runs, or scenarios, which are run.

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "cli/commands.hpp"
#include "cli/run_sources.hpp"
#include "cli/style.hpp"
#include "core/text/json.hpp"
#include "core/units.hpp"
#include "process/scratch.hpp"
#include "trace/output.hpp"
#include "trace/parting.hpp"

namespace conclave {

namespace {

struct DiffCommand {
  RunSourceOptions runs;
  bool json = false;
};

nlohmann::ordered_json side_json(const PartingSide& side) {
  nlohmann::ordered_json causes = nlohmann::ordered_json::array();
  for (const TraceEvent& cause : side.causes) causes.emplace_back(cause.fields);
  return {{"event", side.event ? nlohmann::ordered_json(side.event->fields) : nullptr}, {"causes", std::move(causes)}};
}

void print_side(const char* name, const std::string& given, const PartingSide& side, const Style& style) {
  fmt::print("{}\n", style.bold(fmt::format("{}  {}", name, given)));
  for (const TraceEvent& cause : side.causes) fmt::print("    {}\n", describe(cause, side.roster));
  const std::string event = side.event ? describe(*side.event, side.roster) : "              the run has ended";
  fmt::print("  {} {}\n", style.red(">"), event);
}

int compare(const DiffCommand& command) {
  const Scratch scratch;
  const auto folders = recorded_runs(command.runs.sources(), scratch.path(), command.runs.time_limit);
  const auto [from, compared, parting] = compare_runs(folders.front(), folders.back());
  if (command.json) {
    nlohmann::ordered_json out{{"equal", !parting}, {"compared_from", from}, {"compared", compared}};
    if (parting) out["number"] = parting->number, out["a"] = side_json(parting->a), out["b"] = side_json(parting->b);
    fmt::print("{}\n", json_line(out));
  } else if (!parting) {
    fmt::print("the two runs are equal, event by event\n");
  } else {
    const Style style(colour_allowed(stdout));
    fmt::print("the runs diverge at event {}; the {} before are equal{}\n\n", parting->number, parting->number,
               from > 0 ? fmt::format(" (the first {} by their hashes)", from) : "");
    print_side("A", command.runs.first, parting->a, style);
    fmt::print("\n");
    print_side("B", command.runs.second, parting->b, style);
  }
  return parting ? kExitCheckFailed : kExitOk;
}

}  // namespace

void add_diff(const Command& app) {
  auto command = std::make_shared<DiffCommand>();
  const Command diff = app.add("diff", "show the first event at which two runs diverge, and its causes");
  diff.option("A", command->runs.first, "the first run: a run folder, or a scenario to run").shipped().required();
  diff.option("B", command->runs.second, "the second run: a run folder, or a scenario to run").shipped().required();
  command->runs.declare(diff);
  diff.flag("--json", command->json, "print one JSON object");
  diff.examples(R"(conclave diff results/pbft_4-7 results/pbft_4-8      compare two finished runs
conclave diff a.yaml a.yaml --set-b seed=8           compare a scenario with a variant of it)");
  diff.runs([command] { return compare(*command); });
}

}  // namespace conclave

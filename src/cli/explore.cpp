// conclave explore FILE: searches for a schedule that violates a check, and writes the counterexample as a scenario.

#include <fmt/core.h>

#include <array>
#include <chrono>
#include <memory>

#include "cli/commands.hpp"
#include "cli/progress.hpp"
#include "cli/style.hpp"
#include "core/join_text.hpp"
#include "core/json.hpp"
#include "explorer/exact_counterexample.hpp"
#include "explorer/exploration.hpp"
#include "explorer/generators.hpp"
#include "explorer/schedule_runner.hpp"
#include "process/interrupt.hpp"
#include "run/shown_verdict.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

/// By CoverageGoal. The keys of `situations` in the JSON output are fixed, so the console has labels of its own.
constexpr std::array<std::string_view, kSituations> kGoalLabels{
    "view change started",
    "proposal in a later view",
    "proposal in a later view, after a decision",
    "proposal in a later view, after a single replica decided",
    "equivocation: two proposals for one view and slot",
    "honest votes for two values in one slot",
    "honest vote against a value that had a quorum",
    "quorums for two values in one slot",
};

constexpr unsigned kToleratedByProtocol = ~0u;

struct ExploreCommand : ExplorationOptions {
  unsigned byzantine = kToleratedByProtocol;
  bool reliable = false;
  bool lossy = false;
  bool strict = false;
  bool json = false;
};

/// "up to 1 Byzantine in `replica` (f = 2, 1 faulty in the scenario)"
std::string model_text(const Json& report) {
  const Json& model = report["fault_model"];
  std::string text = fmt::format("up to {} Byzantine in `{}`", report["liars"].get<std::uint64_t>(),
                                 model["group"].get<std::string>());
  if (model.contains("stake")) {
    const auto weight = [&](const char* key) { return model["stake"][key].get<std::uint64_t>(); };
    text += fmt::format(" (stake up to {} of {}{})", weight("byzantine"), weight("total"),
                        weight("faulty") == 0 ? "" : fmt::format(", {} faulty in the scenario", weight("faulty")));
  } else if (!model["f"].is_null()) {
    const auto faulty = model["faulty"].get<std::uint64_t>();
    text += fmt::format(" (f = {}{})", model["f"].get<std::uint64_t>(),
                        faulty == 0 ? "" : fmt::format(", {} faulty in the scenario", faulty));
  }
  if (model["disks"] != 0) text += fmt::format("; power failures of up to {}", model["disks"].get<std::uint64_t>());
  return model["links"] == "lossy" ? text : fmt::format("{}; {} links", text, model["links"].get<std::string>());
}

/// "not tried: restarts, pauses (reliable links); byzantine (--byzantine is 0)"
std::string not_tried_text(const Json& report) {
  Json by_reason = Json::object();
  for (const auto& [fault, reason] : report["not_tried"].items()) by_reason[reason.get<std::string>()].push_back(fault);
  std::vector<std::string> parts;
  for (const auto& [reason, faults] : by_reason.items())
    parts.push_back(fmt::format("{} ({})", join_text(faults.get<std::vector<std::string>>(), ", "), reason));
  return fmt::format("not tried: {}", join_text(parts, "; "));
}

/// "faults until 2 s; timers from 0.05 s to 0.3 s"
std::string time_text(const Json& model) {
  const auto timers = model["timers_s"].get<std::vector<double>>();
  std::string text = fmt::format("faults until {:.4g} s", model["heal_at_s"].get<double>());
  if (timers.size() == 1) text += fmt::format("; timers of {:.3g} s", timers.front());
  if (timers.size() > 1) text += fmt::format("; timers from {:.3g} s to {:.3g} s", timers.front(), timers.back());
  return text;
}

void print_search(const Json& report) {
  fmt::print("{} schedules in {:.1f} s: {}{} with one deviation, the others random with up to {}\n",
             report["schedules"].get<std::uint64_t>(), report["search_s"].get<double>(),
             report["all_single"] ? "all " : "", report["single"].get<std::uint64_t>(), kDeviationsMax);
  fmt::print("{} distinct executions; {}\n", report["kinds"].get<std::uint64_t>(), model_text(report));
  fmt::print("{}\n", time_text(report["fault_model"]));
  if (!report.contains("found")) fmt::print("{}\n", not_tried_text(report));
  if (!report.contains("found") && !report["relaxed"].empty())
    fmt::print("not enforced: {}\n", join_text(report["relaxed"].get<std::vector<std::string>>(), ", "));
  if (!report["changed"].empty())
    fmt::print("changed: {}\n", join_text(report["changed"].get<std::vector<std::string>>(), "; "));
  std::size_t goal = 0;
  if (!report["fault_model"]["f"].is_null())  // the situations are those of consensus
    for (const Json& count : report["situations"])
      fmt::print("  {:>10}  {}\n", count.get<std::uint64_t>(), kGoalLabels.at(goal++));
}

void print_nothing_found(const Json& report, bool strict, const Style& style) {
  const bool searched = report["schedules"] != 0;
  const char* result = searched ? "nothing found within these bounds" : "nothing was searched";
  if (strict && !report["warnings"].empty())
    return fmt::print("{} {}; --strict fails on the warnings\n", style.red("✘"), result);
  fmt::print("{} {}\n", searched ? style.green("✔") : style.red("!"), result);
}

void print(const Json& report, bool strict) {
  const Style style(colour_allowed(stdout));
  const bool as_written = report.contains("found") && report["found"]["workload"] == "as_written";
  as_written ? fmt::print("the scenario fails as it is written, without a search\n") : print_search(report);
  for (const Json& warning : report["warnings"])
    fmt::print("{} warning: {}\n", style.red("!"), warning.get<std::string>());
  if (!report.contains("found")) return print_nothing_found(report, strict, style);
  const Json& found = report["found"];
  if (!as_written && found["deviations"] == 0)
    fmt::print("the search added no fault: the scenario fails by itself with {}\n",
               found.contains("seed") ? "another seed" : "the requests and times of the search");
  fmt::print(
      "\n{} {}: {}\n", style.red("✘"), found["check"].get<std::string>(),
      shown_verdict(found["check"].get<std::string>(), found.value("reworded", found["detail"].get<std::string>())));
  for (std::size_t i = 0; i < found["faults"].size(); i++) {
    fmt::print("    {}\n", found["faults"][i].get<std::string>());
    if (i < found["causes"].size()) fmt::print("      {}\n", found["causes"][i].get<std::string>());
  }
  if (found.contains("seed")) fmt::print("    with seed {}\n", found["seed"].get<std::uint64_t>());
  if (found.contains("no_return_s"))
    fmt::print("    point of no return at {:.6f} s: all {} fault-free continuations fail\n",
               found["no_return_s"].get<double>(), found["continuations"].get<std::uint64_t>());
  for (const Json& sentence : found.value("no_return", Json::array()))
    fmt::print("      {}\n", sentence.get<std::string>());
  fmt::print("    {}\n", robustness_text(found["held"]));
  if (found.contains("further_searches"))
    fmt::print("    from a further search, because the first counterexample was long or fragile\n");
  fmt::print("    reproduce: {}\n", found["repeat"].get<std::string>());
  if (found.contains("compare"))
    fmt::print("    a run passes if the faults end at {:.6f} s: {}\n", found["last_good_s"].get<double>(),
               found["compare"].get<std::string>());
}

int execute(ExploreCommand& command) {
  if (command.reliable && command.lossy) throw UserError("--reliable and --lossy exclude each other");
  if (command.reliable) command.faults.links = LinkAssumption::reliable;
  if (command.lossy) command.faults.links = LinkAssumption::lossy;
  if (command.byzantine != kToleratedByProtocol) command.faults.byzantine = command.byzantine;
  Progress progress(std::chrono::seconds(1));
  const auto show = [&](std::uint64_t schedules) {
    progress.show([&] { return fmt::format("{} schedules", schedules); });
  };
  std::optional<Json> report;
  try {
    report = explore(command, {[&] { return progress.seconds(); }, show});
  } catch (const InvalidScenario& error) {
    fmt::print(stderr, "{}", error.what());
    return kExitUsage;
  }
  progress.clear();
  if (!report) return kExitInterrupted;
  command.json ? fmt::print("{}\n", json_line(*report)) : print(*report, command.strict);
  if (report->contains("found")) return kExitCheckFailed;
  if (report->at("interrupted")) return kExitInterrupted;
  return command.strict && !report->at("warnings").empty() ? kExitCheckFailed : kExitOk;
}

}  // namespace

void add_explore(const Command& app) {
  auto command = std::make_shared<ExploreCommand>();
  const Command explore =
      app.add("explore", "search fault schedules for a violation and write a minimal counterexample");
  explore.option("FILE", command->file, "a scenario; its checks define what a violation is").shipped().required();
  explore.option("--schedules", command->schedules, "maximum number of schedules to execute (default: 1000000)")
      .between(1, std::uint64_t{1} << 40);
  explore.option("--seconds", command->seconds, "stop after N seconds; use --schedules for a reproducible search")
      .between(1, std::uint64_t{1} << 30);
  explore.option("--requests", command->requests, "maximum number of concurrent requests per client (default: 2)")
      .between(1, 1000);
  explore
      .option("--byzantine,--liars", command->byzantine,
              "maximum number of Byzantine agents (default: the protocol's f, less the scenario's faulty agents)")
      .between(0, kExploredAgentsMax);
  explore
      .option("--group", command->faults.group,
              "the group to attack (default: the one that runs the protocol, not its clients)")
      .of("NAME");
  explore.option("--seed", command->seed, "seed of the search (default: 1)").between(0, std::uint64_t{1} << 62);
  explore.jobs(command->jobs);
  explore.option("--method", command->method, "use a single search method (default: all)").one_of(kSearchMethods);
  explore.flag("--reliable", command->reliable,
               "delay messages instead of dropping them, for protocols that need reliable links");
  explore.flag("--lossy", command->lossy, "drop messages even if the protocol assumes reliable or timely links");
  explore.changes("--without", command->faults.without, "leave out a kind of fault that the protocol need not tolerate")
      .one_of({kSearchedFaults.begin(), kSearchedFaults.end()})
      .of("KIND");
  explore
      .changes("--without-generator", command->faults.without_generators,
               "leave out one generator of schedules, to measure what it finds")
      .one_of(generator_names())
      .of("NAME");
  explore.option("--state", command->state, "save progress to FILE, and resume from it if it exists").of("FILE");
  explore.changes("--set", command->set, "override one value, as in agents.replica.count=7");
  explore.option("-o,--out,--output", command->out, "write the counterexample here (default: found.yaml)").of("FILE");
  explore.flag("--strict", command->strict, "fail on any warning, such as for a search that reached no view change");
  explore.flag("--json", command->json, "print one JSON object");
  explore.examples(R"(conclave explore scenarios/consensus/pbft_4.yaml --seconds 10      expect no violation
conclave explore scenarios/consensus/pbft_4.yaml --byzantine 2     exceed f and get a counterexample)");
  explore.runs([command] { return execute(*command); });
}

}  // namespace conclave

// conclave explore FILE: searches for a schedule that violates a check, and writes the counterexample as a scenario.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <cstdio>
#include <memory>

#include "core/stake.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "core/text/wording.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/results/report.hpp"
#include "simulator/run/trials/given_scenario.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/failing_scenario.hpp"
#include "tools/cli/progress.hpp"
#include "tools/cli/style.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"
#include "tools/explorer/execution/survey.hpp"
#include "tools/explorer/exploration.hpp"
#include "tools/explorer/shrinking/counterexample_file.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

/// The label of each CoverageGoal. The keys of `situations` in the JSON output are fixed, so the console has labels of
/// its own.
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

constexpr const char* kLinkAssumptions[] = {"lossy", "reliable", "timely"};
constexpr unsigned kToleratedByProtocol = ~0u;

struct ExploreCommand : ExplorationOptions {
  std::uint64_t default_schedules = 0;
  unsigned byzantine = kToleratedByProtocol;
  bool reliable = false;
  bool lossy = false;
  bool json = false;
  bool quiet = false;
};

Json fault_model_json(const Adversary& adversary) {
  Json timers = Json::array();
  for (const Duration timeout : adversary.timeouts) timers.push_back(seconds(timeout));
  Json model{{"group", adversary.group.name},
             {"f", adversary.f ? Json(*adversary.f) : Json()},
             {"faulty", adversary.faulty},
             {"links", kLinkAssumptions[static_cast<int>(adversary.links)]},
             {"disks", std::popcount(adversary.with_disk)},
             {"heal_at_s", seconds(adversary.heal_at)},
             {"timers_s", std::move(timers)}};

  if (adversary.stake)
    model["stake"] = {{"total", adversary.group.stake->total()},
                      {"tolerated", adversary.stake->tolerated},
                      {"faulty", adversary.stake->faulty},
                      {"byzantine", adversary.stake->byzantine}};
  if (!adversary.others.empty())
    for (const Adversary& target : adversary.by_instance())
      model["instances"][target.group.name] = {
          {"f", target.f ? Json(*target.f) : Json()}, {"faulty", target.faulty}, {"byzantine", target.byzantine}};
  model["crashes"] = Json::object();
  for (const CrashBudget& budget : adversary.crashes) model["crashes"][budget.group.name] = budget.members;
  if (adversary.link_faults_most) model["link_faults_most_s"] = seconds(*adversary.link_faults_most);
  return model;
}

std::string compare_command(const std::string& out) {
  return fmt::format("{} report {} {}", program_name(), shell_word(out), shell_word(good_file(out)));
}

Json finding_json(const Finding& found, const std::string& out) {
  const std::optional<Counterexample>& origin = found.origin;
  Json json = failure_json(found, out);
  json.update({{"deviations", found.deviations},
               {"before_shrinking", origin ? count_faults(origin->schedule) : 0},
               {"generator", origin && !origin->generator.empty() ? Json(origin->generator) : Json()},
               {"workload", origin ? kSearchWorkloadNames[index(origin->workload)] : "as_written"},
               {"confirmed", found.confirmed},
               {"faults", Json::array()}});

  for (const Value& fault : faults_in(found.document)) json["faults"].push_back(flow_text(fault));
  if (found.seed) json["seed"] = *found.seed;
  if (found.budget) json["budget"] = *found.budget;
  if (found.further_searches > 0) json["further_searches"] = found.further_searches;

  if (!found.exact || !found.exact->no_return) return json;
  const auto& [at, last_good, good] = *found.exact->no_return;
  json.update({{"no_return_s", seconds(at)}, {"no_return_ns", nanoseconds(at)}, {"continuations", kContinuations}});
  json["no_return"] = found.at_no_return;
  if (last_good)
    json.update(
        {{"last_good_s", seconds(*last_good)}, {"good_scenario", good_file(out)}, {"compare", compare_command(out)}});
  return json;
}

Json exploration_json(const ExploreCommand& command, const ExplorationResult& result) {
  const SearchState& state = result.state;
  Json json{{"file", command.file},
            {"schedules", state.schedules},
            {"single", state.single},
            {"all_single", state.all_single},
            {"kinds", state.entries.size()},
            {"liars", result.adversary.byzantine},
            {"fault_model", fault_model_json(result.adversary)}};

  for (std::size_t i = 0; i < kSituations; i++)
    json["situations"][std::string(describe(static_cast<CoverageGoal>(i)))] = state.situations[i];
  for (std::size_t i = 0; i < kSearchedFaults.size(); i++)
    json["tried"][std::string(kSearchedFaults[i])] = state.tried[i];
  for (const auto& [fault, reason] : faults_not_tried(result.adversary, state)) json["not_tried"][fault] = reason;

  json.update({{"checks", result.checks},
               {"relaxed", result.relaxed},
               {"changed", result.changed},
               {"search_s", result.search_s}});
  json.update({{"warnings", result.warnings}, {"interrupted", interrupt_asked.load()}});
  json["earlier_schedules"] = state.earlier_schedules;
  json["earlier_corpus_left"] = state.inherited.size();
  json["longest_outage_s"] = seconds(state.longest_outage);
  json["not_outlasted"] = not_outlasted(result.adversary, state);
  if (!result.untested.empty()) json["untested"] = result.untested;
  json["missed_expectations"] = expectations_json(result.missed_expectations);

  json["reached"] = Json::object();
  for (const ReachedTally::Entry& entry : state.reached.all)
    json["reached"][entry.name] = {{"executions", entry.executions}, {"count", entry.count}};
  json["advisories"] = Json::array();
  for (const SeenAdvisory& seen : result.advisories.all)
    json["advisories"].push_back({{"level", name_of(seen.example.level)},
                                  {"kind", seen.example.kind},
                                  {"text", seen.example.text},
                                  {"executions", seen.executions},
                                  {"repeat", seen.command}});

  if (result.found) json["found"] = finding_json(*result.found, result.found->file);
  return json;
}

/// Returns a text such as "up to 1 Byzantine in `replica` (f = 2, 1 faulty in the scenario)".
std::string byzantine_text(const Adversary& model) {
  std::string text = fmt::format("up to {} Byzantine in `{}`", model.byzantine, model.group.name);
  const std::uint64_t faulty = model.stake ? model.stake->faulty : model.faulty;
  const std::string own = faulty == 0 ? "" : fmt::format(", {} faulty in the scenario", faulty);
  if (model.stake)
    text += fmt::format(" (stake up to {} of {}{})", model.stake->byzantine, model.group.stake->total(), own);
  if (model.plan) text += fmt::format(" (within the bound of every configuration{})", own);
  if (!model.stake && !model.group.plan && model.f) text += fmt::format(" (f = {}{})", *model.f, own);
  return text;
}

std::string model_text(const Adversary& model) {
  std::string text = byzantine_text(model);
  for (const Adversary& other : model.others) text += ", or " + byzantine_text(other);
  for (const CrashBudget& budget : model.crashes)
    text += fmt::format("; up to {} in `{}`", counted(budget.members, "permanent crash", "permanent crashes"),
                        budget.group.name);
  if (model.loses_memory != 0)
    text += fmt::format("; restarts of {} lose the memory",
                        counted(static_cast<std::uint64_t>(std::popcount(model.loses_memory)), "agent"));
  if (model.with_disk != 0) text += fmt::format("; power failures of up to {}", std::popcount(model.with_disk));
  if (model.links == LinkAssumption::lossy) return text;
  return fmt::format("{}; {} links", text, kLinkAssumptions[static_cast<int>(model.links)]);
}

/// Returns a text such as "not tried: restarts, pauses (reliable links); byzantine (--byzantine is 0)".
std::string not_tried_text(const ExplorationResult& result) {
  Json by_reason = Json::object();
  for (const auto& [fault, reason] : faults_not_tried(result.adversary, result.state))
    by_reason[reason].push_back(fault);
  std::vector<std::string> parts;
  for (const auto& [reason, faults] : by_reason.items())
    parts.push_back(fmt::format("{} ({})", join_text(faults.get<std::vector<std::string>>(), ", "), reason));
  return fmt::format("not tried: {}", join_text(parts, "; "));
}

/// Returns a text such as "faults until 2 s; timers from 50 ms to 300 ms".
std::string time_text(const Adversary& model, Duration longest_outage) {
  const std::vector<Duration>& timers = model.timeouts;
  std::string text = "faults until " + rounded(model.heal_at - kStartOfRun);
  if (longest_outage > Duration::zero()) text += "; long outages of up to " + rounded(longest_outage);
  if (model.link_faults_most)
    text += fmt::format("; link faults of up to {} in all, so that no running agent is suspected",
                        rounded(*model.link_faults_most));
  if (timers.size() == 1) text += "; timers of " + rounded(timers.front());
  if (timers.size() > 1) text += fmt::format("; timers from {} to {}", rounded(timers.front()), rounded(timers.back()));
  return text;
}

std::string first_durations(std::vector<std::string> durations) {
  constexpr std::size_t kShown = 3;
  const std::size_t more = std::max(durations.size(), kShown) - kShown;
  durations.resize(durations.size() - more);
  if (more > 0) durations.push_back(fmt::format("and {} more, which --json lists", more));
  return join_text(durations, ", ");
}

/// Prints each counter, and the few other entries that the fewest executions have reached. A note names those that none
/// has reached.
void print_reached(const SearchState& state) {
  constexpr std::size_t kRarestShown = 4;
  std::vector<ReachedTally::Entry> entries = state.reached.all;
  std::ranges::stable_sort(entries, {}, &ReachedTally::Entry::executions);

  std::vector<std::string> parts;
  std::size_t others = 0;
  for (const ReachedTally::Entry& entry : entries)
    if (entry.is_counter || (entry.executions > 0 && others++ < kRarestShown))
      parts.push_back(fmt::format("{} in {}", entry.name, entry.executions));
  if (others > kRarestShown) parts.push_back(fmt::format("and {} more, which --json lists", others - kRarestShown));
  if (!parts.empty()) fmt::print("reached, by executions: {}\n", join_text(parts, ", "));
}

void print_earlier_schedules(const SearchState& state) {
  for (const auto& [version, schedules] : state.earlier_schedules)
    fmt::print("{} of {} {} not counted\n", counted(schedules, "earlier schedule"), version,
               schedules == 1 ? "is" : "are");
  if (!state.inherited.empty())
    fmt::print("still to run again: {} of the earlier corpus\n", counted(state.inherited.size(), "schedule"));
}

void print_search(const ExplorationResult& result) {
  const auto& [adversary, state, relaxed, changed, search_s, warnings, found, advisories, missed, tried_nothing, checks,
               untested] = result;
  fmt::print("{} in {:.1f} s: {} from a list of single deviations, the others with up to {}\n",
             counted(state.schedules, "schedule"), search_s, state.single, kDeviationsMax);
  print_earlier_schedules(state);
  if (!found && state.all_single)
    fmt::print(
        "the list is finished, but is a sample: it has a few delays, and singles out the first {} like messages "
        "of a link\n",
        kFirstMessagesPerLink);
  if (found && found->budget > state.schedules)
    fmt::print("to find it again, allow --schedules {}: a lower limit leaves out some of these schedules\n",
               *found->budget);

  fmt::print("{} kept for their new coverage; {}\n{}\n", state.entries.size(), model_text(adversary),
             time_text(adversary, state.longest_outage));

  if (!found) fmt::print("{}\n", not_tried_text(result));
  if (const auto durations = not_outlasted(adversary, state); !found && !durations.empty())
    fmt::print("no fault outlasted: {}\n", first_durations(durations));
  if (!found) fmt::print("checks: {}\n", join_text(checks, ", "));
  if (!found && !relaxed.empty()) fmt::print("not enforced: {}\n", join_text(relaxed, ", "));
  if (!changed.empty()) fmt::print("changed: {}\n", join_text(changed, "; "));

  const bool has_counters = std::ranges::any_of(state.reached.all, &ReachedTally::Entry::is_counter);
  if (!found && (!adversary.f || has_counters)) print_reached(state);
  if (adversary.f)  // the situations are those of consensus
    for (std::size_t i = 0; i < kSituations; i++) fmt::print("  {:>10}  {}\n", state.situations[i], kGoalLabels.at(i));
}

void print_finding(const Finding& found, const std::string& out) {
  if (found.origin && found.deviations == 0)
    fmt::print("the search added no fault: the scenario fails by itself with {}\n",
               found.seed ? "another seed" : "the requests and times of the search");

  const std::optional<NoReturn> no_return = found.exact ? found.exact->no_return : std::nullopt;
  std::vector<std::string> remarks;
  if (found.seed) remarks.push_back(fmt::format("with seed {}", *found.seed));
  if (no_return)
    remarks.push_back(fmt::format("point of no return at {:.6f} s: all {} fault-free continuations fail",
                                  seconds(no_return->at), kContinuations));
  for (const std::string& sentence : found.at_no_return) remarks.push_back("  " + sentence);
  if (found.further_searches > 0)
    remarks.emplace_back("from a further search, because the first counterexample was long or fragile");

  fmt::print("\n");
  print_failure(found, remarks, out);
  if (no_return && no_return->last_good)
    fmt::print("    a run passes if the faults end at {:.6f} s: {}\n", seconds(*no_return->last_good),
               compare_command(out));
}

/// Uses the standard error, so that the standard output holds only the result.
void print_first_violation(const FirstViolation& violation) {
  fmt::print(stderr, "{}", first_violation_text(violation));
  std::fflush(stderr);
}

void print_seen_advisory(const SeenAdvisory& seen, const Style& style) {
  const std::string label = seen.example.level == AdvisoryLevel::warning ? style.red("!") + " warning" : "  note";
  if (seen.executions == 0) return fmt::print("{}: {}\n", label, seen.example.text);
  fmt::print("{} in {}: {}\n    reproduce: {}\n", label, counted(seen.executions, "execution"), seen.example.text,
             seen.command);
}

void print(const ExploreCommand& command, const ExplorationResult& result) {
  const Style style(colour_allowed(stdout));
  const bool as_written = result.found && !result.found->origin, searched = !result.tried_nothing;
  if (as_written) {
    fmt::print("the scenario fails as it is written, without a search\n");
  } else if (!command.quiet) {
    print_search(result);
  }

  // The warnings are the failures of a strict search.
  if (!command.quiet || command.strict)
    for (const std::string& warning : result.warnings) fmt::print("{} warning: {}\n", style.red("!"), warning);
  if (result.found) return print_finding(*result.found, result.found->file);

  if (!command.quiet) {
    for (const SeenAdvisory& seen : result.advisories.all) print_seen_advisory(seen, style);
    for (const ExpectationResult& missed : result.missed_expectations)
      fmt::print("{} expectation missed without a search: {}\n", style.red("!"), missed.detail());
  }

  const char* summary = searched ? "nothing found within these bounds" : "nothing was searched";
  if (interrupt_asked) return fmt::print("{} interrupted; {}\n", style.red("!"), summary);
  if (!result.untested.empty())
    return fmt::print("{} {}, but the scenario fails as it is written: {}\n", style.red("?"), summary, result.untested);
  if (command.strict && !result.warnings.empty())
    return fmt::print("{} {}; --strict fails on the warnings\n", style.red("✘"), summary);
  fmt::print("{} {}\n", searched ? style.green("✔") : style.red("✘"), summary);
}

/// Fills in the faults that no flag has chosen. A flag also overrides a key that it excludes.
void add_stated_faults(AdversaryOptions stated, AdversaryOptions& flags) {
  for (const auto& [fault, groups] : {std::pair(SearchedFault::permanent_crashes, &AdversaryOptions::crashes),
                                      std::pair(SearchedFault::lost_state, &AdversaryOptions::lost_state)}) {
    if (!(flags.*groups).empty()) {
      std::erase(stated.without, kSearchedFaults[index(fault)]);
    } else if (!flags.leaves_out(fault)) {
      flags.*groups = stated.*groups;
    }
  }

  if (flags.byzantine) std::erase(stated.without, kSearchedFaults[index(SearchedFault::byzantine)]);
  if (!flags.byzantine) flags.byzantine = stated.byzantine;
  if (!flags.links) flags.links = stated.links;
  if (flags.group.empty()) flags.group = stated.group;
  if (flags.correct.empty()) flags.correct = stated.correct;
  if (flags.without.empty()) flags.without = stated.without;
  if (flags.without_generators.empty()) flags.without_generators = stated.without_generators;
}

/// Takes each option that no flag has set from the scenario's section `explore`.
void add_stated_options(ExploreCommand& command, const Command& line) {
  require_scenario(command.file);
  const ExplorationOptions stated = stated_exploration(command.file, command.set)
                                        .value_or(ExplorationOptions{.schedules = command.default_schedules});
  if (!line.has("--schedules") && !line.has("--seconds")) command.schedules = stated.schedules;
  if (!line.has("--step-seconds")) command.step_seconds = stated.step_seconds;
  if (!line.has("--requests")) command.requests = stated.requests;
  if (!line.has("--seed")) command.seed = stated.seed;
  if (!line.has("--method")) command.method = stated.method;
  if (!line.has("--strict")) command.strict = stated.strict;
  add_stated_faults(stated.faults, command.faults);
}

int execute(ExploreCommand& command, const Command& line) {
  if (command.reliable && command.lossy) throw UserError("--reliable and --lossy exclude each other");
  if (command.reliable) command.faults.links = LinkAssumption::reliable;
  if (command.lossy) command.faults.links = LinkAssumption::lossy;
  if (command.byzantine != kToleratedByProtocol) command.faults.byzantine = command.byzantine;
  add_stated_options(command, line);
  command.has_default_name = !line.has("--out");

  Progress progress(std::chrono::seconds(1));
  const auto show = [&](std::uint64_t schedules) {
    progress.show([&] { return fmt::format("{} schedules", schedules); });
  };
  const auto show_violation = [&](const FirstViolation& violation) {
    progress.clear();
    print_first_violation(violation);
  };
  std::optional<ExplorationResult> report;
  try {
    report = explore(command, {[&] { return progress.seconds(); }, show, show_violation});
  } catch (const InvalidScenario& error) {
    fmt::print(stderr, "{}", error.what());
    return kExitUsage;
  } catch (const EndlessExecution& error) {
    progress.clear();
    fmt::print(stderr, "conclave: error: {}\n", error.what());
    return interrupt_asked ? kExitInterrupted : kExitInternal;
  }
  progress.clear();

  if (!report) return kExitInterrupted;
  if (command.json) {
    fmt::print("{}\n", json_line(exploration_json(command, *report)));
  } else {
    print(command, *report);
  }

  if (report->found) return kExitCheckFailed;
  if (interrupt_asked) return kExitInterrupted;
  if (!report->untested.empty() || (command.strict && !report->warnings.empty())) return kExitCheckFailed;
  if (report->tried_nothing) throw UserError("--seconds ended the search before it had tried a fault; allow more time");
  return kExitOk;
}

}  // namespace

void add_explore(const Command& app) {
  auto command = std::make_shared<ExploreCommand>();
  const Command explore =
      app.add("explore", "search fault schedules for a violation and write a minimal counterexample");
  explore
      .option("FILE", command->file,
              "a scenario; its checks define a violation, and its section `explore` replaces the defaults below")
      .shipped()
      .required();

  explore.option("--schedules", command->schedules, "maximum number of new schedules (default: 1000000)")
      .between(1, std::uint64_t{1} << 40);
  explore
      .option("--default-schedules", command->default_schedules,
              "the same, unless the scenario or another flag sets a limit")
      .between(1, std::uint64_t{1} << 40);
  explore.option("--seconds", command->seconds, "stop after N seconds; use --schedules for a reproducible search")
      .between(1, std::uint64_t{1} << 30);
  explore
      .option("--step-seconds", command->step_seconds,
              "report a step as endless after N seconds of CPU time (default: 20)")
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
  explore
      .changes("--crashes", command->faults.crashes,
               "let a group lose up to N members for good (default: f if its protocol declares a quorum, else 0)")
      .of("GROUP=N");
  explore
      .changes("--correct", command->faults.correct,
               "never make these agents Byzantine or crash them for good, as a fixed leader needs")
      .of("AGENTS");
  explore
      .changes("--lost-state", command->faults.lost_state,
               "let the restarts of a group lose their memory (default: if its protocol declares `loses_memory`)")
      .of("GROUP");

  explore.option("--seed", command->seed, "seed of the search (default: 1)").between(0, std::uint64_t{1} << 62);
  explore.jobs(command->jobs);
  explore.option("--method", command->method, "use a single search method (default: all)")
      .one_of({kSearchMethods.begin(), kSearchMethods.end()});
  explore.flag("--reliable", command->reliable,
               "delay messages instead of dropping them, for protocols that need reliable links");
  explore.flag("--lossy", command->lossy, "drop messages even if the protocol assumes reliable or timely links");
  explore.changes("--without", command->faults.without, "leave out a kind of fault that the protocol need not tolerate")
      .one_of({kSearchedFaults.begin(), kSearchedFaults.end()})
      .of("KIND");
  explore
      .changes("--without-generator", command->faults.without_generators,
               "leave out one generator of schedules, to measure what it finds")
      .one_of({kSearchGenerators.begin(), kSearchGenerators.end()})
      .of("NAME");

  explore.option("--state", command->state, "save progress to FILE, and resume from it if it exists").of("FILE");
  explore.changes("--set", command->set, "override one value, as in agents.replica.count=7");
  explore.option("-o,--out,--output", command->out, "write the counterexample here (default: found.yaml)").of("FILE");
  explore.flag("--regression", command->regression,
               "write a scenario that `conclave test` fails until the bug is fixed");
  explore.flag("--strict", command->strict, "fail on every warning of the search and of Python code");
  explore.flag("-q,--quiet", command->quiet, "print only the failures and the last line");
  explore.flag("--json", command->json, "print one JSON object");

  explore.examples(R"(conclave explore scenarios/gallery/pbft.yaml --seconds 10      expect no violation
conclave explore scenarios/gallery/pbft.yaml --byzantine 2     exceed f and get a counterexample)");
  explore.runs([command, explore] { return execute(*command, explore); });
}

}  // namespace conclave

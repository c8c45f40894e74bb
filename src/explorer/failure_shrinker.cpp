#include "explorer/failure_shrinker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "explorer/counterexample_file.hpp"
#include "explorer/shrink_scenario.hpp"
#include "process/jobs.hpp"
#include "run/judged_run.hpp"
#include "scenario/link_loss.hpp"
#include "scenario/yaml.hpp"

namespace conclave {

namespace {

/// A failed check, without the numbers of its events, which differ from run to run.
struct TimedFailure {
  std::string check, detail, reworded;
  std::vector<AgentId> agents;
  std::vector<std::pair<std::string, std::uint64_t>> things;
  auto members() { return std::tie(check, detail, reworded, agents, things); }
  auto subject() const { return std::tie(check, agents, things); }
};

/// Nobody has said which faults the protocol tolerates, so replacements have only the kinds that the scenario has.
std::optional<Adversary> model_of_own_faults(const Scenario& scenario) {
  using enum SearchedFault;
  if (scenario.roster.size() > kExploredAgentsMax) return std::nullopt;
  Adversary model{.heal_at = Time(scenario.heal_at > Duration::zero() ? scenario.heal_at : scenario.stop_at)};
  model.excluded.fill("not in the scenario");
  for (const LinkFault& fault : scenario.link_faults) {
    const bool loses = loses_messages(fault, scenario.roster);
    for (const SearchedFault kind : loses ? std::vector{losses, partitions, one_way_partitions} : std::vector{delays})
      model.excluded[index(kind)].clear();
  }
  return model;
}

class FailureShrinker {
 public:
  FailureShrinker(const ShrinkOptions& options, const SearchControl& control) : options_(options), control_(control) {}

  std::optional<ShrunkScenario> shrink(const Scenario& scenario, const InputRecord& inputs) {
    Value document = own_document(options_.file, options_.overrides.set);
    document.set("seed", Value::scalar(fmt::format("{}", scenario.seed)));
    if (options_.overrides.swarm) {
      std::erase_if(document.entries, [](const Value::Entry& entry) { return entry.key == "swarm"; });
      document.set("faults", *scenario.resolved.find("faults"));
    }
    move_document(document, scenario, inputs, options_.out);
    if (!first_that_fails({document})) return std::nullopt;
    ShrunkScenario shrunk;
    shrunk.faults_before = faults_in(document).size();
    shrunk.document =
        shrink_document(document, scenario.roster, options_.jobs, [this](const std::vector<Value>& batch) {
          return control_.should_stop() ? std::nullopt : first_that_fails(batch);
        });
    shrunk.check = failure_.check;
    shrunk.complete = !control_.should_stop();
    make_faults_exact(shrunk);
    shrunk.detail = failure_.detail;
    shrunk.reworded = failure_.reworded;
    shrunk.runs = control_.schedules();
    shrunk.held = test_robustness(shrunk, options_.out, control_, options_.time_limit);
    expect_failure(shrunk.document, shrunk.check, shrunk.detail, shrunk.causes);
    return shrunk;
  }

 private:
  /// Changes nothing unless a timed run confirms the result.
  void make_faults_exact(ShrunkScenario& shrunk) {
    const Loaded loaded = load_scenario_text(write_yaml(shrunk.document), options_.out);
    if (!loaded.scenario || control_.should_stop()) return;
    const Scenario& scenario = *loaded.scenario;
    const FaultList faults = faults_in(shrunk.document);
    if (faults.empty() && sampled_clocks(scenario, scenario.seed).empty()) return;
    const auto check = std::ranges::find(scenario.checks, shrunk.check, &CheckerCatalog::Chosen::name);
    if (check == scenario.checks.end()) return;
    const std::optional<Adversary> model = model_of_own_faults(scenario);
    const std::optional<ExactCounterexample> exact =
        make_exact({scenario, static_cast<std::uint32_t>(check - scenario.checks.begin())}, {faults, scenario.seed},
                   {.model = model ? &*model : nullptr, .time_limit = options_.time_limit}, control_);
    if (!exact) return;
    Value document = shrunk.document;
    document.set("faults", Value::list(exact->failing.faults));
    if (!first_that_fails({document})) return;
    shrunk.document = std::move(document);
    shrunk.causes = exact->causes;
    shrunk.complete = exact->complete;
  }

  /// Runs in the child process. A vacuous check is chosen only if no other fails.
  std::optional<TimedFailure> judge(const Value& document) const {
    const Loaded loaded = load_scenario_text(write_yaml(document), options_.out);
    if (!loaded.scenario) return std::nullopt;
    Run run(*loaded.scenario);
    std::vector<CheckResult> checks = judge_run(*loaded.scenario, run).checks;
    std::stable_partition(checks.begin(), checks.end(),
                          [](const CheckResult& check) { return check.verdict.judged != 0; });
    for (const CheckResult& check : checks) {
      const Verdict& verdict = check.verdict;
      if (verdict.holds || (!options_.check.empty() && check.name != options_.check)) continue;
      const Things& things = verdict.subject.things;
      TimedFailure failure{
          check.name, verdict.detail, verdict.reworded, verdict.subject.agents, {things.begin(), things.end()}};
      if (failure_.check.empty() || failure.subject() == failure_.subject()) return failure;
    }
    return std::nullopt;
  }

  /// Runs the candidates in parallel. The first in their order wins, so the number of jobs changes nothing.
  std::optional<std::size_t> first_that_fails(const std::vector<Value>& documents) {
    std::optional<std::size_t> first;
    const auto job = [&](std::size_t number) { return to_transferred(judge(documents[number])); };
    run_jobs(documents.size(), {options_.jobs, options_.time_limit}, job, [&](JobResult&& ended) {
      control_.show_progress(++control_.schedules());
      if (ended.timed_out || !crash_of(ended).empty() || (first && *first < ended.tag)) return;
      if (auto failure = from_transferred<std::optional<TimedFailure>>(ended.output)) {
        first = ended.tag;
        failure_ = std::move(*failure);
      }
    });
    return first;
  }

  const ShrinkOptions& options_;
  const SearchControl& control_;
  TimedFailure failure_;  ///< of the last accepted candidate; empty until the original scenario has failed
};

}  // namespace

std::optional<ShrunkScenario> shrink_failure(const Scenario& scenario, const InputRecord& inputs,
                                             const ShrinkOptions& options, const SearchControl& control) {
  return FailureShrinker(options, control).shrink(scenario, inputs);
}

}  // namespace conclave

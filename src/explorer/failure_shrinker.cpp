#include "explorer/failure_shrinker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "explorer/counterexample_file.hpp"
#include "explorer/shrink_scenario.hpp"
#include "process/jobs.hpp"
#include "run/trials/trial.hpp"
#include "scenario/link_loss.hpp"
#include "scenario/yaml.hpp"

namespace conclave {

namespace {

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

  ShrinkResult shrink(const Scenario& scenario, const InputRecord& inputs) {
    Value document = own_document(options_.file, options_.overrides.set);
    document.set("seed", Value::scalar(fmt::format("{}", scenario.seed)));
    if (options_.overrides.swarm) {
      std::erase_if(document.entries, [](const Value::Entry& entry) { return entry.key == "swarm"; });
      document.set("faults", *scenario.resolved.find("faults"));
    }
    move_document(document, scenario, inputs, options_.out);
    RunVerdict original = run_one(document);
    control_.show_progress(++control_.schedules());
    const std::optional<CheckVerdict> first = wanted_failure(original);
    if (!first) return {std::move(original), std::nullopt};
    failure_ = *first;
    ShrunkScenario shrunk;
    shrunk.faults_before = faults_in(document).size();
    shrunk.document =
        shrink_document(document, scenario.roster, options_.jobs, [this](const std::vector<Value>& batch) {
          return control_.should_stop() ? std::nullopt : first_that_fails(batch);
        });
    shrunk.check = failure_.name;
    shrunk.complete = !control_.should_stop();
    make_faults_exact(shrunk);
    shrunk.detail = failure_.detail;
    shrunk.reworded = failure_.reworded;
    shrunk.runs = control_.schedules();
    shrunk.trials = trials_;
    if (const RunVerdict again = control_.should_stop() ? RunVerdict() : run_one(shrunk.document); again.has_result())
      shrunk.repeats = wanted_failure(again).has_value();
    shrunk.held = test_robustness(shrunk, options_.out, control_, options_.time_limit);
    expect_failure(shrunk.document, shrunk.check, shrunk.detail, shrunk.causes);
    return {std::move(original), std::move(shrunk)};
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

  /// Runs in the child process.
  std::string output_of(const Value& document) const {
    return trial_output(run_trial(load_scenario_text(write_yaml(document), options_.out)));
  }

  RunVerdict run_one(const Value& document) const {
    const std::optional<JobResult> ended = run_job([&] { return output_of(document); }, {1, options_.time_limit});
    return ended ? read_trial(*ended).verdict : RunVerdict();
  }

  /// A vacuous check is chosen only if no other fails. A candidate must fail on the subject of the original.
  std::optional<CheckVerdict> wanted_failure(const RunVerdict& verdict) const {
    const auto subject = [](const CheckVerdict& check) { return std::tie(check.name, check.agents, check.things); };
    for (const CheckVerdict& check : verdict.failures())
      if (failure_.name.empty() ? options_.check.empty() || check.name == options_.check
                                : subject(check) == subject(failure_))
        return check;
    return std::nullopt;
  }

  /// Runs the candidates in parallel. The first in their order wins, so the number of jobs changes nothing.
  std::optional<std::size_t> first_that_fails(const std::vector<Value>& documents) {
    std::optional<std::size_t> first;
    const auto job = [&](std::size_t number) { return output_of(documents[number]); };
    run_jobs(documents.size(), {options_.jobs, options_.time_limit}, job, [&](JobResult&& ended) {
      control_.show_progress(++control_.schedules());
      const RunVerdict verdict = read_trial(ended).verdict;
      trials_.add(verdict.status);
      if (first && *first < ended.tag) return;
      if (std::optional<CheckVerdict> failure = wanted_failure(verdict)) {
        first = ended.tag;
        failure_ = std::move(*failure);
      }
    });
    return first;
  }

  const ShrinkOptions& options_;
  const SearchControl& control_;
  StatusCounts trials_;
  CheckVerdict failure_;  ///< of the last accepted candidate; empty until the original scenario has failed
};

}  // namespace

ShrinkResult shrink_failure(const Scenario& scenario, const InputRecord& inputs, const ShrinkOptions& options,
                            const SearchControl& control) {
  return FailureShrinker(options, control).shrink(scenario, inputs);
}

}  // namespace conclave

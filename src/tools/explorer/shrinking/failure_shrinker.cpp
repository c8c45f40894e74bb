#include "tools/explorer/shrinking/failure_shrinker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <tuple>

#include "simulator/process/jobs.hpp"
#include "simulator/run/trials/trial.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/faults/fault_count.hpp"
#include "simulator/scenario/faults/link_loss.hpp"
#include "simulator/scenario/planned_times.hpp"
#include "tools/explorer/shrinking/counterexample_file.hpp"
#include "tools/explorer/shrinking/shrink_scenario.hpp"

namespace conclave {

namespace {

/// Returns a fault model with only the kinds of link faults that the scenario has, because `shrink` does not know which
/// faults the protocol tolerates.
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

/// Replaces each `count` by the agents that it has sampled, because a change to any fault would sample others.
void fix_victims(Value& document, const Scenario& scenario) {
  Value* written = document.find("faults");
  if (!written || std::ranges::none_of(written->items, has_agent_count)) return;

  const Value& resolved = *scenario.resolved.find("faults");
  const auto name_of_fault = [](const Value& entry) {
    const Value* name = entry.find(entry.find("link") ? "link" : "behaviour");
    return name && entry.find("agents") ? name->text : std::string();
  };
  const auto corresponds = [&](const Value& own, const Value& other) {
    return !has_agent_count(own) || name_of_fault(own) == name_of_fault(other);
  };
  // The loader can split or drop an entry.
  if (!std::ranges::equal(written->items, resolved.items, corresponds)) *written = resolved;

  for (std::size_t i = 0; i < resolved.items.size(); i++) {
    if (!has_agent_count(written->items[i])) continue;
    remove_key(written->items[i], "count");
    written->items[i].set("agents", *resolved.items[i].find("agents"));
  }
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
    fix_victims(document, scenario);
    move_document(document, scenario, inputs, options_.out);

    RunVerdict original = run_one(document);
    control_.show_progress(++control_.schedules());
    const std::optional<CheckVerdict> first = wanted_failure(original);
    if (!first) return {std::move(original), std::nullopt};
    failure_ = *first;

    ShrunkScenario shrunk;
    shrunk.faults_before = faults_in(document).size();
    shrunk.document = minimise_document(std::move(document), scenario.roster);
    shrunk.bisected = std::ranges::any_of(faults_in(shrunk.document), [&](const Value& fault) {
      return agents_of_fault(fault, scenario.roster).size() > kFewAgents;
    });
    shrunk.check = failure_.name;
    shrunk.complete = !control_.should_stop();

    make_faults_exact(shrunk);
    shrunk.detail = failure_.detail;
    shrunk.runs = control_.schedules();
    shrunk.trials = trials_;

    if (const RunVerdict again = control_.should_stop() ? RunVerdict() : run_one(shrunk.document); again.has_result())
      shrunk.repeats = wanted_failure(again).has_value();
    shrunk.held = test_robustness(shrunk, options_.out, control_, options_.time_limit);
    expect_failure(shrunk.document, shrunk.check, shrunk.detail, shrunk.causes);
    return {std::move(original), std::move(shrunk)};
  }

 private:
  /// Loss and delays often decide only which request is the first to get stuck, so they look necessary as long as the
  /// subject must stay. Faults without which the check still fails are therefore removed, as `conclave run` calls them
  /// redundant. Those that the original subject does not need go first, so that an unrelated failure does not win.
  Value minimise_document(Value document, const Roster& roster) {
    const FirstThatShows shows = [this](const std::vector<Value>& batch) {
      return control_.should_stop() ? std::nullopt : first_that_fails(batch);
    };
    document = remove_needless_faults(std::move(document), roster, options_.jobs, shows);
    any_subject_ = true;
    document = remove_needless_faults(std::move(document), roster, options_.jobs, shows);
    any_subject_ = false;
    return shrink_document(std::move(document), roster, options_.jobs, shows);
  }

  /// Changes nothing unless a timed run confirms the result.
  void make_faults_exact(ShrunkScenario& shrunk) {
    const Loaded loaded = load_with_fixed_end(shrunk.document);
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

  /// Executions need a fixed length, so a scenario without `stop_at` gets that of its run. The result has no scenario
  /// if loading fails.
  Loaded load_with_fixed_end(const Value& document) const {
    Loaded loaded = load_scenario_text(write_yaml(document), options_.out);
    if (!loaded.scenario || !has_derived_end(*loaded.scenario)) return loaded;

    const auto end_of_run = [&loaded] {
      nlohmann::json results = nlohmann::json::object();
      RunVerdict verdict = run_trial(loaded, {.results = &results});
      return trial_output(std::move(verdict), results.value("stopped_at_ns", std::int64_t{0}));
    };
    const std::optional<JobResult> ended = run_job(end_of_run, {1, options_.time_limit});
    const Duration end(ended ? read_trial<std::int64_t>(*ended).figures : 0);
    return load_scenario_text(write_yaml(document), options_.out, {.set = {"stop_at=" + text(end)}});
  }

  /// Runs in the child process.
  std::string output_of(const Value& document) const {
    return trial_output(run_trial(load_scenario_text(write_yaml(document), options_.out)));
  }

  RunVerdict run_one(const Value& document) const {
    const std::optional<JobResult> ended = run_job([&] { return output_of(document); }, {1, options_.time_limit});
    return ended ? read_trial(*ended).verdict : RunVerdict();
  }

  /// A vacuous check is chosen only if no other fails. A candidate must fail on the subject of the last one.
  std::optional<CheckVerdict> wanted_failure(const RunVerdict& verdict) const {
    const auto subject = [](const CheckVerdict& check) { return std::tie(check.name, check.agents, check.things); };
    const auto is_wanted = [&](const CheckVerdict& check) {
      if (failure_.name.empty()) return options_.check.empty() || check.name == options_.check;
      return subject(check) == subject(failure_) ||
             (any_subject_ && check.name == failure_.name && check.state == failure_.state);
    };
    for (const CheckVerdict& check : verdict.failures())
      if (is_wanted(check)) return check;
    return std::nullopt;
  }

  /// Runs the new candidates in parallel. The first in their order wins, so the number of jobs changes nothing.
  std::optional<std::size_t> first_that_fails(const std::vector<Value>& documents) {
    std::vector<std::string> texts;
    std::vector<std::size_t> fresh;
    for (const Value& document : documents) {
      texts.push_back(write_yaml(document));
      if (!verdicts_.contains(texts.back())) fresh.push_back(texts.size() - 1);
    }

    const auto job = [&](std::size_t number) { return output_of(documents[fresh[number]]); };
    run_jobs(fresh.size(), {options_.jobs, options_.time_limit}, job, [&](JobResult&& ended) {
      control_.show_progress(++control_.schedules());
      RunVerdict verdict = read_trial(ended).verdict;
      trials_.add(verdict.status);
      verdicts_.try_emplace(texts[fresh[ended.tag]], std::move(verdict));
    });

    for (std::size_t i = 0; i < texts.size(); i++) {
      const auto known = verdicts_.find(texts[i]);
      std::optional<CheckVerdict> failure = known == verdicts_.end() ? std::nullopt : wanted_failure(known->second);
      if (!failure) continue;
      failure_ = std::move(*failure);
      return i;
    }
    return std::nullopt;
  }

  const ShrinkOptions& options_;
  const SearchControl& control_;
  StatusCounts trials_;
  std::map<std::string, RunVerdict> verdicts_;  ///< The key is the text of a candidate that has run.
  bool any_subject_ = false;                    ///< a candidate need only fail the same check
  CheckVerdict failure_;  ///< the last accepted candidate's failure; empty until the original scenario has failed
};

}  // namespace

ShrinkResult shrink_failure(const Scenario& scenario, const InputRecord& inputs, const ShrinkOptions& options,
                            const SearchControl& control) {
  return FailureShrinker(options, control).shrink(scenario, inputs);
}

}  // namespace conclave

#include "simulator/run/judge/run_observers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "core/component.hpp"
#include "core/groups/execution.hpp"
#include "core/host/disk_section.hpp"
#include "simulator/import/file_report.hpp"
#include "simulator/run/causes/run_causes.hpp"
#include "simulator/run/judge/application_warnings.hpp"
#include "simulator/run/judge/faults_after_work.hpp"
#include "simulator/run/judge/instance_service.hpp"
#include "simulator/run/judge/liveness_bounds.hpp"
#include "simulator/run/judge/missing_work.hpp"
#include "simulator/run/judge/plan_coverage.hpp"
#include "simulator/run/judge/shown_check.hpp"
#include "simulator/run/judge/undecided_checks.hpp"
#include "simulator/run/results/usage/group_zones.hpp"
#include "simulator/run/results/usage/measurement_period.hpp"
#include "simulator/run/results/work/unknown_latencies.hpp"
#include "simulator/run/results/work/work_summary.hpp"
#include "simulator/run/results/work/work_table.hpp"

namespace conclave {

namespace {

/// An application without a stated `disk` has one that takes no time.
bool stores_on_disk(const GroupSection& group) {
  if (!group.disk) return false;
  const bool takes_time = group.disk->sync > Duration::zero() || group.disk->jitter || group.disk->bandwidth;
  return takes_time || !traits_of(ProtocolKind::kName, group.protocol.name).own_files;
}

/// Adds the checks of the scenario's families. Those that end in the same word as the `listed` one come first.
void name_applicable_checks(const Scenario& scenario, std::string_view listed, Advisory& warning) {
  constexpr std::size_t kChecksNamedMost = 12;
  std::vector<std::string> names;
  for (const ComponentInfo& info : all_components())
    if (info.kind == CheckerKind::kName && info.family != "any" && has_family(scenario, info.family))
      names.emplace_back(info.name);
  const std::string_view last_word = listed.substr(listed.rfind('_') + 1);
  std::ranges::sort(names, {}, [&](const std::string& name) { return std::pair(!name.ends_with(last_word), name); });

  if (!names.empty())
    warning.text += "; the checks for this scenario's families are " + listed_names(names, kChecksNamedMost);
  warning.values.emplace_back("applicable", names);
}

void add_acceptance_warnings(const Scenario& scenario, std::span<const CheckResult> checks, Advisories& advisories) {
  for (const CheckResult& check : checks)
    if (auto warning = acceptance_warning(check)) {
      if (check.ruling().acceptance() == Acceptance::family_absent)
        name_applicable_checks(scenario, check.name(), *warning);
      advisories.warnings.push_back(std::move(*warning));
    }
}

/// An executor delays only the results that it recognises, and a user's protocol need not mark them.
void warn_of_undelayed_results(const ExecutorLedger& executors, const RunFacts& facts, Measurements& figures) {
  if (std::ranges::none_of(figures.work, [](const WorkCount& work) { return work.completed > 0; })) return;

  for (const Group& group : facts.roster.groups()) {
    const std::optional<ExecutionSection> section = execution_of(facts.estimate, group);
    if (!section || section->cost(1, 1) == Duration::zero() || executors.has_delayed_results(group.agents) ||
        find_component(ProtocolKind::kName, group.protocol)->built_in)
      continue;

    const std::string path = fmt::format("agents.{}.execution", group.name);
    figures.advisories.warn(kNoEffect,
                            fmt::format("`{}` has delayed no result: `{}` must emit `executed` before it sends the "
                                        "reply, and that message must have the role `reply`",
                                        path, group.protocol),
                            {{"option", path}});
  }
}

}  // namespace

RunObservers::RunObservers(const Scenario& scenario, PreparedRun& run, ResultDetail& detail, RunOptions& options)
    : scenario_(scenario),
      run_(run),
      scope_(scenario),
      coverage_(scenario, detail, run.placement(), options),
      faults_(scope_.roster()),
      facts_{scope_.roster(),
             scenario.seed,
             Time(scenario.heal_at),
             Time(scenario.stop_at),
             scenario.crypto.signatures,
             run.estimate(),
             &faults_,
             &work_},
      checkers_(scenario, facts_, scope_.planned_roster()),
      outcomes_(make_outcomes(scenario, checkers_.instances(), detail)),
      instances_(checkers_.instances(), detail) {
  // The scope and the recorders go before the caller's observers. They must see each event before their readers do.
  std::vector<Observer*>& observers = options.observers;
  if (!scenario.faults.empty() || !scenario.link_faults.empty()) observers.push_back(&coverage_);
  observers.insert(observers.begin(), {&faults_, &work_});
  options.faults = &faults_;
  scope_.subscribe(observers);

  // The checkers also subscribe the routers of the instances, which need all their outcomes by then.
  for (const auto& [name, outcome] : outcomes_) instances_.add(name, *outcome);
  checkers_.subscribe(options);
  for (const auto& [name, outcome] : outcomes_) observers.push_back(outcome.get());

  warning_sources_ = std::make_unique<const WarningSources>(scenario, options);
  user_work_ = &work_.source<UserWork>(facts_);
  event_work_ = make_event_work(scenario, facts_);
  rule_coverage_ = std::make_unique<RuleCoverage>(scenario, observers);
  advice_ = std::make_unique<RunAdvice>(scenario, facts_, options);
  if (std::ranges::any_of(scenario.groups, stores_on_disk)) {
    disks_ = std::make_unique<DiskObserver>();
    observers.push_back(disks_.get());
  }
  if (ExecutorLedger::has_executors(run.estimate(), scenario.roster)) {
    executors_ = std::make_unique<ExecutorLedger>();
    observers.push_back(executors_.get());
  }
  performance_ = std::make_unique<PerformanceMeter>(scenario, detail, observers);
  waits_ = WaitMeter::subscribe(detail, facts_, options);
  const EndDemands& demands = checkers_.instances().contexts().demands();
  early_ends_ = std::make_unique<EarlyEnds>(scenario, facts_, demands, outcomes_, *user_work_, options);
}

FinishedRun RunObservers::close(RunResult result, const ResultDetail& detail, Expect expect) {
  scope_.finish(result.end.at);
  const std::vector<const WorkAccount*> accounts = all_accounts(outcomes_, *user_work_, event_work_);
  for (const WorkAccount* account : accounts) account->close();

  // The resources keep the history of their use, which the metrics lose when they get their period.
  resources_ = std::make_unique<const PartResources>(result.metrics, run_.placement(), disks_.get(), executors_.get());
  apply_measurement_period(accounts, result);

  Advisories advisories = scenario_.advisories;
  advisories.add(run_.advisories());
  advisories.add({coverage_.missed(result), result.advisories.notes});
  PlacementSummary placement = summarise_placement(scenario_, run_.placement());
  advisories.add(coverage_.unknown_phases());
  if (!result.end.interrupted) advisories.add(rule_coverage_->advisories());

  std::vector<std::string> injected_faults = coverage_.injected(result);
  const std::uint64_t idle_samples = coverage_.idle_sample_count(result);
  nlohmann::ordered_json fault_counts = coverage_.counts_value(result);
  return {.scenario = scenario_,
          .plan = run_.plan(),
          .result = std::move(result),
          .detail = detail,
          .expect = std::move(expect),
          .injected_faults = std::move(injected_faults),
          .fault_counts = std::move(fault_counts),
          .idle_samples = idle_samples,
          .placement = std::move(placement),
          .setup_advisories = std::move(advisories)};
}

Verdicts RunObservers::conclude_checks(const FinishedRun& finished) {
  // The verdicts come first, because users' checkers can cause warnings. Only outcomes get the measurement period.
  RunEnd end = finished.result.end;
  end.measured = {};
  const InstanceService service(scenario_, instances_, all_accounts(outcomes_, *user_work_),
                                coverage_.onsets(finished.result));
  std::vector<CheckResult> checks = checkers_.conclude(end, &service);
  add_shortened_bounds(LivenessBounds(scenario_, run_.estimate()), finished, checks);

  Advisories advisories;
  RunFacts final_facts = facts_;
  if (!end.idle) final_facts.stop_at = std::min(facts_.stop_at, end.at);
  warning_sources_->advise(final_facts, advisories);
  promote_application_notes(faults_.timeline(), finished, advisories);
  add_acceptance_warnings(scenario_, checks, advisories);
  add_checker_advisories(checkers_, checks, advisories);
  return {std::move(checks), std::move(advisories)};
}

MeasuredWork RunObservers::measure(const FinishedRun& finished, const Verdicts& verdicts, const OutcomeFiles& files) {
  const RunResult& result = finished.result;
  Measurements figures;
  Advisories& advisories = figures.advisories;

  // Some totals are sums over the instances.
  InstanceFigures instances = instances_.conclude(*resources_, finished, verdicts, advisories);
  figures.outcomes = conclude_outcomes(outcomes_, instances.results, finished, files.outcome, advisories);
  figures.instances = std::move(instances.results);

  WorkLedger ledger =
      collect_work(outcomes_, *user_work_, event_work_, instances.work, {*resources_, facts_}, finished, advisories);
  if (waits_) ledger.set_waits(waits_->conclude(scenario_, facts_, ledger));
  if (disks_)
    figures.disk = disks_->conclude(facts_, result.last_event, result.end, ledger.open_periods(), result.metrics);
  if (executors_)
    figures.executors =
        ExecutorUse{busiest_executor(*executors_, facts_.roster, result.end.measured), executors_->lag_max()};
  figures.bottleneck = busiest_resource(result.metrics, figures.busiest_device());
  if (figures.disk && figures.bottleneck.kind == ResourceUse::Kind::executor) figures.disk->bottleneck = false;
  if (scenario_.over_time) figures.over_time = ledger.series_value(*scenario_.over_time);
  if (files.work_table) write_work_table(ledger, scope_.roster(), *files.work_table);
  figures.never_offered = compare_plan_with_run(ledger, run_.estimate(), finished, advisories);

  const std::vector<const Outcome*> outcomes = without_names(outcomes_);
  WorkAssessment work = assess_work(ledger, outcomes, result.end, [&] { return figures.bottleneck; });
  add_instance_findings(instances.work, work);
  std::vector<Advisory> outcome_notes = notes_of_outcomes(outcomes, result.end, verdicts, advisories);
  figures.undone = summarise_work(work, finished, figures.over_time, advisories);
  figures.work = std::move(work.counts);
  figures.work_timing = std::move(work.timing);
  if (executors_) warn_of_undelayed_results(*executors_, facts_, figures);
  if (!result.end.interrupted)
    for (const EventWork* source : event_work_) advisories.add({.warnings = source->warnings()});

  for (const auto& [name, outcome] : outcomes_) performance_->add_cost(name, *outcome, result.end);
  figures.performance = performance_->conclude(ledger, finished, figures.work_timing, figures.over_time, advisories);
  for (const auto& [name, outcome] : outcomes_) clear_unknown_latencies(name, *outcome, result.end, figures);
  return {std::move(figures), std::move(ledger), std::move(instances.work), std::move(outcome_notes)};
}

void RunObservers::add_facts_of_work(const FinishedRun& finished, const MeasuredWork& measured,
                                     Verdicts& verdicts) const {
  const std::vector<FaultOnset> onsets = coverage_.onsets(finished.result);
  add_open_work(finished, {measured.figures, measured.ledger, scope_.roster(), onsets}, verdicts.checks);
  add_missing_work(finished, measured.figures, verdicts);
}

RunExplanation RunObservers::explain(const FinishedRun& finished, const Verdicts& verdicts,
                                     const MeasuredWork& measured) {
  const RunEvidence evidence{finished, verdicts, measured.figures, measured.ledger};
  const ExplainingOutcomes outcomes{without_names(outcomes_),
                                    instances_.outcomes(true, measured.of_instances, verdicts),
                                    instances_.outcomes(false, measured.of_instances, verdicts)};

  RunExplanation explanation{.advisories = {.notes = measured.outcome_notes}};
  explanation.causes = find_run_causes(facts_, evidence, outcomes, explanation.advisories);
  const std::vector<TriggeredFault> triggered = coverage_.triggered_entries(finished.result);
  explanation.advisories.add(find_faults_after_work(evidence, triggered));
  explanation.long_timers = advice_->conclude(run_, evidence, triggered, explanation.advisories);
  early_ends_->add_notes(measured.ledger, finished.result, explanation.advisories);
  return explanation;
}

}  // namespace conclave

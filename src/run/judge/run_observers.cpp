#include "run/judge/run_observers.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "core/component.hpp"
#include "import/file_report.hpp"
#include "run/causes/run_causes.hpp"
#include "run/judge/application_warnings.hpp"
#include "run/judge/instance_service.hpp"
#include "run/judge/liveness_bounds.hpp"
#include "run/judge/plan_coverage.hpp"
#include "run/results/usage/group_zones.hpp"
#include "run/results/usage/measurement_period.hpp"
#include "run/results/work/work_summary.hpp"
#include "run/results/work/work_table.hpp"

namespace conclave {

namespace {

/// The files of an application do not pass through its disk.
bool stores_on_disk(const GroupSection& group) {
  return group.disk && !traits_of(ProtocolKind::kName, group.protocol.name).own_files;
}

void add_advisories(const Advisories& advisories, Report& report) {
  report.warnings.insert(report.warnings.end(), advisories.warnings.begin(), advisories.warnings.end());
  report.notes.insert(report.notes.end(), advisories.notes.begin(), advisories.notes.end());
}

/// Adds the warnings and notes about the scenario, its options, the engine, the placement and the faults.
void add_setup_advisories(const Scenario& scenario, const Run& run, const FaultCoverage& coverage, Report& report) {
  report.warnings.insert(report.warnings.begin(), run.option_warnings().begin(), run.option_warnings().end());
  report.warnings.insert(report.warnings.begin(), scenario.warnings.begin(), scenario.warnings.end());
  for (const auto* notes : {&scenario.notes, &run.option_notes(), &std::as_const(report.result.notes)})
    report.notes.insert(report.notes.end(), notes->begin(), notes->end());

  add_advisories({.warnings = coverage.missed(report.result)}, report);
  report.injected_faults = coverage.injected(report.result);
  report.fault_counts = coverage.counts_value();
  add_group_zones(run.placement(), report);
  add_advisories({.notes = coverage.idle_samples(report.result)}, report);
  add_advisories(coverage.unknown_phases(), report);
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

void add_vacuity_warnings(Report& report) {
  for (const CheckResult& check : report.checks)
    if (auto warning = vacuity_warning(check)) {
      if (check.vacuity == Vacuity::family_absent) name_applicable_checks(report.scenario, check.name, *warning);
      report.warnings.push_back(std::move(*warning));
    }
}

void add_scope_notes(const AgentScope& scope, const NamedOutcomes& outcomes, Report& report) {
  const auto add = [&](std::string_view kind, const std::string& name) {
    const ComponentInfo* component = find_component(kind, name);
    if (auto note = component ? scope.narrower_scope_note(*component) : std::nullopt) report.notes.push_back(*note);
  };
  for (const CheckResult& check : report.checks) add(CheckerKind::kName, check.name);
  for (const auto& [name, outcome] : outcomes) add(OutcomeKind::kName, name);
}

void note_limited_bounds(const LivenessBounds& bounds, Report& report) {
  for (std::size_t i = 0; i < report.checks.size(); i++)
    if (auto note = report.checks[i].violated() ? bounds.limit_note(i) : std::nullopt) report.notes.push_back(*note);
}

void add_event_work_warnings(const std::vector<const EventWork*>& sources, Report& report) {
  if (report.result.end.interrupted) return;
  for (const EventWork* source : sources) add_advisories({.warnings = source->warnings()}, report);
}

}  // namespace

RunObservers::RunObservers(const Scenario& scenario, Run& run, ResultDetail& detail, bool finds_settled_point,
                           RunOptions& options)
    : scenario_(scenario),
      run_(run),
      scope_(scenario),
      coverage_(scenario),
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
      outcomes_(make_outcomes(scenario, checkers_.instances().observer_facts(), detail)),
      instances_(checkers_.instances(), detail) {
  // The scope and the recorders go before the caller's observers. They must see each event before their readers do.
  std::vector<Observer*>& observers = options.observers;
  if (!scenario.faults.empty() || !scenario.link_faults.empty()) observers.push_back(&coverage_);
  observers.insert(observers.begin(), {&faults_, &work_});
  scope_.subscribe(observers);

  // The checkers also subscribe the routers of the instances, which need all their outcomes by then.
  for (const auto& [name, outcome] : outcomes_) instances_.add(name, *outcome);
  checkers_.subscribe(observers);
  for (const auto& [name, outcome] : outcomes_) observers.push_back(outcome.get());

  warning_sources_ = std::make_unique<const WarningSources>(scenario, observers);
  user_work_ = &work_.source<UserWork>(facts_);
  event_work_ = make_event_work(scenario, facts_);
  rule_coverage_ = std::make_unique<RuleCoverage>(scenario, observers);
  advice_ = std::make_unique<RunAdvice>(scenario, facts_, observers);
  if (std::ranges::any_of(scenario.groups, stores_on_disk)) {
    disks_ = std::make_unique<DiskObserver>();
    observers.push_back(disks_.get());
  }
  performance_ = std::make_unique<PerformanceMeter>(scenario, detail, observers);
  early_ends_ =
      std::make_unique<EarlyEnds>(scenario, facts_, checkers_, outcomes_, *user_work_, finds_settled_point, options);
}

void RunObservers::close(Report& report) {
  scope_.finish(report.result.end.at);
  for (const WorkAccount* account : all_accounts(outcomes_, *user_work_, event_work_)) account->close();
  add_setup_advisories(scenario_, run_, coverage_, report);
  if (!report.result.end.interrupted) add_advisories(rule_coverage_->advisories(), report);
}

void RunObservers::conclude_checks(Report& report) {
  // The verdicts come first, because users' checkers can cause warnings.
  const InstanceService service(scenario_, instances_, all_accounts(outcomes_, *user_work_),
                                coverage_.onsets(report.result));
  report.checks = checkers_.conclude(report.result.end, &service);

  warning_sources_->advise(facts_, report.warnings, report.notes);
  promote_application_notes(faults_.timeline(), report);
  note_limited_bounds(LivenessBounds(scenario_, run_.estimate()), report);
  add_vacuity_warnings(report);
  add_scope_notes(scope_, outcomes_, report);
  add_checker_advisories(checkers_, report.checks, report.warnings, report.notes);
}

WorkLedger RunObservers::conclude_work(const OutcomeFiles& files, Report& report) {
  // All shares refer to the measurement period, and some totals are sums over the instances.
  resources_ = std::make_unique<const PartResources>(report.result.metrics, run_.placement(), disks_.get());
  apply_measurement_period(all_accounts(outcomes_, *user_work_, event_work_), report.result);
  instance_work_ = instances_.conclude(*resources_, report);
  add_outcomes(outcomes_, files.outcome, report);

  WorkLedger ledger = collect_work(outcomes_, *user_work_, event_work_, instance_work_, {*resources_, facts_}, report);
  if (disks_)
    report.disk = disks_->conclude(facts_, report.result.last_event, report.result.end, ledger.open_periods(),
                                   report.result.metrics);
  if (scenario_.over_time) report.over_time = ledger.series_value(*scenario_.over_time);
  if (files.work_table) write_work_table(ledger, scope_.roster(), *files.work_table);
  compare_plan_with_run(ledger, run_.estimate(), report);
  return ledger;
}

void RunObservers::explain(const WorkLedger& ledger, Report& report) {
  const UndoneWork undone = summarise_work(ledger, without_names(outcomes_), instance_work_, report);
  explain_run(facts_, ledger, undone,
              {without_names(outcomes_), instances_.outcomes(true, instance_work_, report),
               instances_.outcomes(false, instance_work_, report)},
              report);
  add_event_work_warnings(event_work_, report);

  for (const auto& [name, outcome] : outcomes_) performance_->add_cost(name, *outcome, report.result.end);
  performance_->conclude(ledger, report);

  advice_->conclude(run_, ledger, coverage_.triggered_entries(report.result), report);
  early_ends_->add_notes(ledger, report);
}

}  // namespace conclave

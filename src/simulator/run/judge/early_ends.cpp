#include "simulator/run/judge/early_ends.hpp"

#include "simulator/scenario/planned_times.hpp"

namespace conclave {

EarlyEnds::EarlyEnds(const Scenario& scenario, const RunFacts& facts, const EndDemands& demands,
                     const NamedOutcomes& outcomes, const UserWork& user_work, RunOptions& options)
    : settled_(scenario, facts, demands, [&] { return has_work_settled(scenario, outcomes, user_work); }),
      idle_(scenario) {
  if (has_derived_end(scenario)) {
    const auto accounts = [&] { return all_accounts(outcomes, user_work); };
    decided_ = std::make_unique<DecidedEnd>(scenario, facts, demands, accounts);
    if (options.end_forecast) decided_->report_to(*options.end_forecast);
    options.end_rule = decided_.get();
    return;
  }

  // If a component has not declared that it is idle, the settled point is only found and reported.
  for (const auto& [name, outcome] : outcomes) idle_.add(OutcomeKind::kName, name);
  if (scenario.stop_early && !idle_.refused()) {
    options.observers.push_back(&settled_);
    options.end_rule = &settled_;
    options.end_rule_ends = idle_.all_idle();
  }

  // The engine takes one rule, so WorkEnd passes its looks on to SettledEnd.
  work_end_ = std::make_unique<WorkEnd>(
      scenario, facts.estimate, [&] { return last_work(scenario, outcomes, user_work); }, options.end_rule);
  options.observers.push_back(work_end_.get());
  if (options.end_rule || scenario.stop_after_work || !has_external_programs(scenario))
    options.end_rule = work_end_.get();
}

void EarlyEnds::add_notes(const WorkLedger& ledger, const RunResult& result, Advisories& advisories) const {
  if (decided_) return;
  if (auto note = idle_.note(result, settled_.last_event())) advisories.notes.push_back(*note);
  if (auto note = work_end_->note(ledger, result)) advisories.notes.push_back(*note);
}

}  // namespace conclave

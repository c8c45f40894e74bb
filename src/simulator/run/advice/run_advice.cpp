#include "simulator/run/advice/run_advice.hpp"

#include <algorithm>
#include <utility>

#include "simulator/run/advice/later_peak.hpp"
#include "simulator/run/advice/load_generator.hpp"
#include "simulator/run/advice/long_timers.hpp"
#include "simulator/run/advice/lossy_auctions.hpp"
#include "simulator/run/advice/measurement_notes.hpp"
#include "simulator/run/advice/retry_load.hpp"
#include "simulator/run/advice/suspicion_timeouts.hpp"

namespace conclave {

RunAdvice::RunAdvice(const Scenario& scenario, const RunFacts& facts, RunOptions& options)
    : stall_(scenario, facts), heartbeats_(scenario, options.observers) {
  options.observers.push_back(&stall_);
  options.link_rates = &stall_;
}

std::vector<std::string> RunAdvice::conclude(const PreparedRun& run, const RunEvidence& evidence,
                                             const std::vector<TriggeredFault>& faults, Advisories& advice) {
  const Scenario& scenario = evidence.run.scenario;
  const RunResult& result = evidence.run.result;
  const WorkLedger& ledger = evidence.ledger;

  // Loss comes first, because the notes of an auction describe its consequences.
  std::vector<Advisory>& notes = advice.notes;
  if (auto note = lossy_auction_note(evidence, run.estimate())) notes.insert(notes.begin(), *note);
  add_sufficient_timeouts(evidence.run, run.estimate(), advice);

  for (Advisory& note : measurement_notes(evidence)) notes.push_back(std::move(note));
  if (auto note = load_generator_note(run, evidence)) notes.push_back(*note);

  std::vector<std::string> long_timers = advise_on_long_timers(run.resolved(), evidence, advice);

  Time first_fault = kNever;
  for (const TriggeredFault& fault : faults) first_fault = std::min(first_fault, fault.listed.window.from);
  if (first_fault != kNever) explain_timers_by_later_peak(scenario, run.estimate(), first_fault, advice);

  if (auto note = retry_load_note(result.metrics, scenario.roster, run.estimate())) notes.push_back(*note);
  if (auto note = heartbeats_.note(result.metrics.messages_sent)) notes.push_back(*note);
  if (auto note = stall_.note(ledger, result)) notes.push_back(*note);
  return long_timers;
}

}  // namespace conclave

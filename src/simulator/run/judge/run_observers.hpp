// Owns the observers of one run: its checkers and outcomes, and the recorders, advisers and end rules beside them.
#pragma once

#include <memory>
#include <vector>

#include "observers/ledgers/executor_ledger.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/run/advice/run_advice.hpp"
#include "simulator/run/judge/advisers.hpp"
#include "simulator/run/judge/agent_scope.hpp"
#include "simulator/run/judge/checker_set.hpp"
#include "simulator/run/judge/early_ends.hpp"
#include "simulator/run/judge/fault_coverage.hpp"
#include "simulator/run/judge/rule_coverage.hpp"
#include "simulator/run/judge/run_outcomes.hpp"
#include "simulator/run/judge/run_work.hpp"
#include "simulator/run/results/instance_outcomes.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"
#include "simulator/run/results/phases/run_explanation.hpp"
#include "simulator/run/results/usage/bottleneck.hpp"
#include "simulator/run/results/usage/disk_use.hpp"
#include "simulator/run/results/work/performance.hpp"
#include "simulator/run/waits/wait_meter.hpp"

namespace conclave {

/// Files that are written while the outcomes still exist. Either may be null.
struct OutcomeFiles {
  Output* work_table;
  Output* outcome;
};

/// The figures of a run, and the details behind them that its explanation needs. It borrows from the RunObservers.
struct MeasuredWork {
  Measurements figures;
  WorkLedger ledger;
  std::vector<WorkAssessment> of_instances;
  std::vector<Advisory> outcome_notes;  ///< They are advice, so they become part of the explanation.
};

/// Each phase after the run takes the values of the earlier ones, and is called once. The order of the steps within a
/// phase is the order of its warnings and notes.
class RunObservers {
 public:
  /// Adds the observers and the end rule to the options. Borrows the scenario, the run and `detail`.
  RunObservers(const Scenario& scenario, PreparedRun& run, ResultDetail& detail, RunOptions& options);
  RunObservers(const RunObservers&) = delete;
  RunObservers& operator=(const RunObservers&) = delete;

  /// Closes the accounts of work, sets the measurement period, and reports on the scenario's setup and its faults.
  FinishedRun close(RunResult result, const ResultDetail& detail, Expect expect);
  Verdicts conclude_checks(const FinishedRun& finished);
  /// Also writes the files.
  MeasuredWork measure(const FinishedRun& finished, const Verdicts& verdicts, const OutcomeFiles& files);
  /// Gives the checks the facts that are known only once the work is measured, and so new rulings.
  void add_facts_of_work(const FinishedRun& finished, const MeasuredWork& measured, Verdicts& verdicts) const;
  RunExplanation explain(const FinishedRun& finished, const Verdicts& verdicts, const MeasuredWork& measured);

 private:
  const Scenario& scenario_;
  PreparedRun& run_;
  AgentScope scope_;
  FaultCoverage coverage_;
  FaultRecorder faults_;
  WorkRecorder work_;
  const RunFacts facts_;
  CheckerSet checkers_;
  const NamedOutcomes outcomes_;
  InstanceOutcomes instances_;

  // The constructor's body creates these members, because most of them subscribe as they are created.
  std::unique_ptr<const WarningSources> warning_sources_;
  const UserWork* user_work_ = nullptr;
  std::vector<const EventWork*> event_work_;
  std::unique_ptr<RuleCoverage> rule_coverage_;
  std::unique_ptr<RunAdvice> advice_;
  std::unique_ptr<DiskObserver> disks_;        ///< It is null unless a group stores on a disk.
  std::unique_ptr<ExecutorLedger> executors_;  ///< It is null unless a group has `execution`.
  std::unique_ptr<PerformanceMeter> performance_;
  std::unique_ptr<WaitMeter> waits_;  ///< It is null if nothing reads the waits.
  std::unique_ptr<EarlyEnds> early_ends_;

  std::unique_ptr<const PartResources> resources_;  ///< close() sets it.
};

}  // namespace conclave

// Finds the liveness checks whose verdict the end of the run has decided, and not the system. rule_on() judges them.
#pragma once

#include <span>
#include <vector>

#include "simulator/run/results/phases/finished_run.hpp"
#include "simulator/run/results/phases/measurements.hpp"
#include "simulator/run/results/phases/verdicts.hpp"

namespace conclave {

class LivenessBounds;
class WorkLedger;
struct FaultOnset;

/// Adds the fact `shortened` to each violation of a derived bound that would be longer with a later `stop_at`.
void add_shortened_bounds(const LivenessBounds& bounds, const FinishedRun& run, std::vector<CheckResult>& checks);

/// What a run has measured about its work. All members are borrowed.
struct WorkAtEnd {
  const Measurements& figures;
  const WorkLedger& ledger;
  const Roster& roster;                ///< It has the standings that the agents had at the end.
  std::span<const FaultOnset> onsets;  ///< They are in the order of time.
};

/// Adds the fact `open` to each check that has left undecided most work of a kind, all work after a fault, or the work
/// of one agent.
void add_open_work(const FinishedRun& run, const WorkAtEnd& work, std::vector<CheckResult>& checks);

}  // namespace conclave

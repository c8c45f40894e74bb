// Advice on a run's settings and speed. It rests on thresholds, so nothing in this folder changes a check or a figure.
//
// Add no advice for a question that `sweep sensitivity` answers by experiment.
// tests/cli/results/followed_advice_test.py follows the advice of generated runs.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "simulator/run/advice/heartbeat_share.hpp"
#include "simulator/run/advice/stall_traffic.hpp"
#include "simulator/run/judge/fault_coverage.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"

namespace conclave {

class RunAdvice {
 public:
  /// Adds its own observers, so it must outlive the run.
  RunAdvice(const Scenario& scenario, const RunFacts& facts, RunOptions& options);

  /// Adds the advice to that of the outcomes, and returns the long timers in words. `faults` are those that triggered.
  std::vector<std::string> conclude(const PreparedRun& run, const RunEvidence& evidence,
                                    const std::vector<TriggeredFault>& faults, Advisories& advice);

 private:
  StallTraffic stall_;
  HeartbeatShare heartbeats_;
};

}  // namespace conclave

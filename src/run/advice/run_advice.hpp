// Advice on a run's settings and speed. It rests on thresholds, so nothing in this folder changes a check or a figure.
#pragma once

#include <cstdint>
#include <vector>

#include "run/advice/heartbeat_share.hpp"
#include "run/advice/stall_traffic.hpp"
#include "run/judge/fault_coverage.hpp"

namespace conclave {

class RunAdvice {
 public:
  /// Adds its own observers, so it must outlive the run.
  RunAdvice(const Scenario& scenario, const RunFacts& facts, std::vector<Observer*>& observers);

  /// Requires the report's checks, work and performance. `faults` are those that triggered.
  void conclude(const Run& run, const WorkLedger& ledger, const std::vector<TriggeredFault>& faults, Report& report);

 private:
  StallTraffic stall_;
  HeartbeatShare heartbeats_;
  std::uint64_t signed_before_;
};

}  // namespace conclave

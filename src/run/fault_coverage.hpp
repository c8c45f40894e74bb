// Finds the faults that never triggered, and therefore tested nothing. An agent that a fault selects at run time is
// faulty from then on, so this observer must come before the checkers.
#pragma once

#include <string>
#include <vector>

#include "core/event.hpp"
#include "core/roster.hpp"
#include "engine/run.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

class FaultCoverage final : public Observer {
 public:
  /// `roster` is the one that the checkers read.
  FaultCoverage(const Scenario& scenario, Roster& roster)
      : scenario_(scenario), roster_(roster), struck_(scenario.faults.size()) {}

  EventKinds interests() const override { return {EventKind::emitted}; }
  void observe(const Event& event) override;

  /// A sentence for each entry of `faults` that never triggered. It suggests kinds of messages that were sent.
  std::vector<std::string> missed(const RunResult& result) const;

 private:
  const Scenario& scenario_;
  Roster& roster_;
  std::vector<char> struck_;  ///< by entry of the agents' faults
};

}  // namespace conclave

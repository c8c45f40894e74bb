// Whether the faults that a scenario asks for have struck: one that never did has tested nothing. Whom they find is
// faulty from then on, so this observer comes before those that judge.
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
  /// The roster is the judges'.
  FaultCoverage(const Scenario& scenario, Roster& roster)
      : scenario_(scenario), roster_(roster), struck_(scenario.faults.size()) {}

  EventKinds interests() const override { return {EventKind::emitted}; }
  void observe(const Event& event) override;

  /// A sentence for each entry of `faults` that never struck, with what was sent instead of the kinds that it names.
  std::vector<std::string> missed(const RunResult& result) const;

 private:
  const Scenario& scenario_;
  Roster& roster_;
  std::vector<char> struck_;  ///< by entry of the agents' faults
};

}  // namespace conclave

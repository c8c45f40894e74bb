// Runs the honest elements of a stack on the agent's clock. Everything else in the stack stays in true time:
// behaviours, whose windows the scenario gives, and the disk.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "core/groups/stack.hpp"
#include "core/host/agent_clock.hpp"

namespace conclave {

struct ClockPlan {
  struct Fault {
    ClockChange change;
    /// If set, it decides at the start of the window whether the agent is exempt. It must outlive the stack.
    const LayerGate* gate = nullptr;
  };
  ClockError error;
  std::vector<Fault> faults;
};

/// Returns a copy of the plan, in which the protocol and each HonestLayer see the clock and have their timers follow
/// it.
StackPlan with_clock(const StackPlan& plan, ClockPlan clock);

}  // namespace conclave

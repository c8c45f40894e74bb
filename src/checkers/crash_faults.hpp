// Which injected faults leave an agent truthful. An agent that is only down, temporarily or permanently, sends nothing
// false.
#pragma once

#include "core/faults/fault_events.hpp"
#include "core/faults/fault_traits.hpp"

namespace conclave {

inline bool only_crashes(const FaultInjected& fault) {
  const BenignFault kind = benign_fault(fault.behaviour);
  return kind == BenignFault::stop || kind == BenignFault::restart || kind == BenignFault::storage;
}

}  // namespace conclave

// Which injected faults leave an agent truthful: whoever is only gone, for a while or for good, says nothing false.
#pragma once

#include "core/fault_events.hpp"

namespace conclave {

inline bool only_crashes(const FaultInjected& fault) {
  return fault.behaviour == "crash" || fault.behaviour == "crash_recover" || fault.behaviour == "churn" ||
         fault.behaviour == "process_kill" || fault.behaviour == "power_failure" || fault.behaviour == "disk_stall";
}

}  // namespace conclave

// The values of FaultInjected::what for a fault that makes a message or a step late, and loses nothing.
#pragma once

#include <string_view>

#include "core/faults/fault_events.hpp"

namespace conclave {

inline constexpr std::string_view kMessageDelayed = "delayed";
inline constexpr std::string_view kMessageHeldBack = "held back";
inline constexpr std::string_view kDiskSlowed = "disk slowed";

inline bool only_delays(std::string_view what) {
  return what == kMessageDelayed || what == kMessageHeldBack || what == kDiskSlowed ||
         effect_of(what) == FaultEffect::slowed;
}

}  // namespace conclave

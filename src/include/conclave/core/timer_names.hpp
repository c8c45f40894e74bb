// Names the timers of a protocol or layer, so that results can say for which of them work has waited.
//
//   const bool named = declare_timers("paxos", {{kElection, "timeout"}, {kProbe, "probe"}});
//
// A name that is also an option of the component is reported with the option's path. Results show an unnamed timer by
// its number and its length.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace conclave {

/// Stands for every TimerKey::name that no other entry has.
inline constexpr std::uint32_t kOtherTimers = UINT32_MAX;

/// The texts must live as long as the process.
struct TimerName {
  std::uint32_t key_name = 0;       ///< The `name` in the timer's key.
  std::string_view name;            ///< The option that sets its length, or else a word for its purpose.
  std::string_view if_unset{};      ///< The option that applies while the option `name` has no value.
  std::string_view if_repeating{};  ///< The name of the timer when its own expiry has set it again.
};

/// Replaces an earlier declaration. Call it before main(), or while no scenario is running. Returns true.
bool declare_timers(std::string_view component, std::vector<TimerName> timers);

/// Returns null for a timer without a name.
const TimerName* find_timer_name(std::string_view component, std::uint32_t key_name);

}  // namespace conclave

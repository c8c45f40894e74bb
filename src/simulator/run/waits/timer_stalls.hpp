// The timers for which work has waited while a fault acted, for the notes `costly_timer` and `long_timer`.
//
// A wait counts only if a shorter timer could have ended it. That is not known if a partition stood beside it, or if a
// stopped agent came back while its unit was open, because the unit may have needed that agent.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "simulator/run/waits/run_paths.hpp"

namespace conclave {

/// The waits of one kind of work for one timer that has an option.
struct TimerStalls {
  const KindPaths* kind = nullptr;
  KnownTimer timer;
  std::uint64_t stalls = 0;  ///< The separate periods in which some unit waited for the timer.
  Duration stalled{};        ///< The total length of those periods.
  Duration longest{};        ///< The longest of them.
  Duration affected{};       ///< The time in which some unit was open that has waited for the timer.
  Duration busy{};           ///< The time in which some unit of the kind was open.
  std::uint64_t units = 0;   ///< The walked units that have waited for the timer.
  Duration waited{};         ///< The sum of their waits.
  double latency_share = 0;  ///< The share of `waited` in the latencies of all walked units.
};

/// Returns the timers of all kinds of work. Within a kind, the largest share of the latency comes first.
std::vector<TimerStalls> find_timer_stalls(RunPaths& paths, Time end);

/// Returns the note about the first timer that takes much of the time, if there is one.
std::optional<Advisory> costly_timer_note(const std::vector<TimerStalls>& timers, const NetworkEstimate& estimate);

}  // namespace conclave

// The timers for which work has waited while a fault acted, for the notes `costly_timer` and `long_timer`.
//
// A timer counts if a fault stands beside it, or if it is a timeout that has expired after the run's first fault.
// A wait counts only if a shorter timer could have ended it. That is not known if a partition stood beside it, or if a
// stopped agent came back while its unit was open, because the unit may have needed that agent.
//
// A run has the note `long_timer` if a unit has waited 3 s or more for a derived timer that is at least twice its plain
// default, and there is no `costly_timer`.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "simulator/run/waits/open_periods.hpp"
#include "simulator/run/waits/run_paths.hpp"

namespace conclave {

/// The waits of one kind of work for one timer that has an option.
struct TimerStalls {
  const KindPaths* kind = nullptr;
  KnownTimer timer;
  std::uint64_t stalls = 0;  ///< The separate periods in which some unit waited for the timer.
  Duration longest{};        ///< The most time that one unit has waited for it.
  double latency_share = 0;  ///< The share of these waits in the latencies of all walked units.
};

/// Collects the stalls of one kind of work while its paths are divided.
class TimerStallCounter {
 public:
  /// Borrows the paths.
  explicit TimerStallCounter(RunPaths& paths) : paths_(paths) {}

  void add_path(const EndedUnit& unit, std::span<const PathSegment> segments);
  /// Returns the timers, the largest share of the latency first.
  std::vector<TimerStalls> conclude(const KindPaths& kind);

 private:
  struct Waits {
    OpenPeriods periods;
    double total_s = 0;
    const EndedUnit* last_unit = nullptr;
    Duration of_last_unit{};
    Duration longest{};
    AgentId some_agent = kNobody;
    bool has_fault_beside = false;
  };

  bool is_open_at_return(const EndedUnit& unit);

  RunPaths& paths_;
  std::map<std::uint32_t, Waits> by_timer_;
  double latency_s_ = 0;
  std::optional<std::vector<Time>> returns_;  ///< The ends of all downtimes in ascending order, once they are needed.
};

/// Returns the note about the first timer that absent leaders cost again and again, if an option can skip them.
std::optional<Advisory> costly_timer_note(const std::vector<TimerStalls>& timers, const NetworkEstimate& estimate);

/// Names the wait for a timer that explains a backlog, for the note on saturation. It is empty if there is none.
std::string timer_behind_backlog(const std::vector<TimerStalls>& timers, const NetworkEstimate& estimate);

}  // namespace conclave

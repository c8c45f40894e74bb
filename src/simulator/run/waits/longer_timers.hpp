// The rule `polls`: a short timer that repeats a question often only waits for a longer one, such as an election's.
//
// The longer timer must be over twice as long, must send something while the unit is open, and must belong to a group
// on the unit's path. The work does not depend on it, so it is left out, if
//
//   - it repeats itself also while no work waits or while work is served, as a heartbeat does;
//   - the network has lost the short timer's question to its agent, or the answer; or
//   - it belongs to the unit's owner, and the short timer does not.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "core/roster.hpp"
#include "simulator/run/waits/fault_finder.hpp"
#include "simulator/run/waits/open_periods.hpp"
#include "simulator/run/waits/served_periods.hpp"
#include "simulator/run/waits/step_graph.hpp"
#include "simulator/run/waits/timer_catalog.hpp"

namespace conclave {

/// An object serves one kind of work.
class LongerTimers {
 public:
  /// The expiry of a component's timer, whose step has sent something.
  struct Expiry {
    Time at;
    Duration length;
    StepId step;
    std::uint32_t timer;
    AgentId group;  ///< The first agent of the step's group.

    /// Returns the part of the segment during which the timer ran.
    TimeWindow overlap(const PathSegment& segment) const;
  };

  /// Borrows all arguments but the periods, which are those of the units of the kind.
  LongerTimers(const Roster& roster, StepGraph& graph, TimerCatalog& timers, FaultFinder& faults, OpenPeriods open,
               ServedPeriods served);

  /// Returns the timer that ran during most of a segment with the part `timer` or `later_work`, or null. `groups` has
  /// the first agent of each group on the unit's path.
  const Expiry* find(const EndedUnit& unit, const PathSegment& segment, std::span<const AgentId> groups);

 private:
  struct Expiries {
    std::vector<Expiry> by_time;
    Duration longest{};
  };

  /// Returns at least the candidates that have expired by `until`, the best first. They are valid until the next call.
  std::span<const Expiry* const> ranked_candidates(const PathSegment& segment, Time until);
  /// Appends the timers that can take time from the segment, and that have expired by `until`.
  void add_candidates(const PathSegment& segment, Time until, std::vector<const Expiry*>& candidates);
  /// Only a timer above this length can take time from the segment.
  Duration length_to_exceed(const PathSegment& segment);
  Duration find_longest_expiry();
  void collect_expiries();
  std::vector<Expiry> expiries_of(AgentId agent);
  void remove_periodic(AgentId agent, std::vector<Expiry>& expiries);

  const Roster& roster_;
  StepGraph& graph_;
  TimerCatalog& timers_;
  FaultFinder& faults_;
  OpenPeriods open_;
  ServedPeriods served_;
  std::optional<Duration> longest_expiry_;
  bool has_expiries_ = false;
  std::vector<Expiries> expiries_;  ///< The index is the timer.
  std::map<StepId, std::vector<const Expiry*>> of_whole_timers_;
  std::vector<const Expiry*> of_last_segment_;
};

}  // namespace conclave

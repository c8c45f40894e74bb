// The four rules that correct a plain path where it would mislead. They rename segments, and never change their sum.
//
//   backlog  On a path with over twice the hops of the shortest, travel beyond that many hops is `earlier_work`. The
//            shortest is one of the paths with the fewest timers, because a timer skips the hops that it waits for.
//   busy     A timer that set itself again, and ran while its agent's uplink was 90% busy, is `link`.
//   polls    The time in which a timer only waited for a longer one is that timer's (longer_timers.hpp).
//   blame    A fault that met the timer stands beside it (fault_finder.hpp).
//
// The last two leave out the routine waits, such as the delay of a batch, which no fault has caused.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "core/roster.hpp"
#include "simulator/run/waits/fault_finder.hpp"
#include "simulator/run/waits/longer_timers.hpp"
#include "simulator/run/waits/step_graph.hpp"
#include "simulator/run/waits/timer_catalog.hpp"

namespace conclave {

/// The usual shape of the paths of one kind of work, against which the rules judge each path.
struct UsualPath {
  std::uint64_t hops = 1;  ///< The steps with a message or with work on the shortest path, and at least 1.
  std::set<std::uint32_t> routine_timers{};
  bool waits_for_later_work = false;
};

class PathRules {
 public:
  /// Borrows all arguments.
  PathRules(const Roster& roster, StepGraph& graph, TimerCatalog& timers, FaultFinder& faults)
      : roster_(roster), graph_(graph), timers_(timers), faults_(faults) {}

  /// Examines the paths of every `stride`-th unit. Returns nothing if they have more than `steps_max` steps.
  std::optional<UsualPath> survey(std::span<const EndedUnit> units, std::size_t stride, std::uint64_t steps_max);
  /// `segments` is the unit's plain path, the latest first.
  void apply(const EndedUnit& unit, const UsualPath& usual, LongerTimers& longer_timers,
             std::vector<PathSegment>& segments);
  /// True if the agent hardly ever cancels or postpones this timer, and mostly sets it when it expires.
  bool is_tick(std::uint32_t timer, AgentId agent);

 private:
  bool mostly_expires(std::uint32_t timer, AgentId agent);
  void mark_backlog(std::uint64_t usual_hops, std::span<PathSegment> segments) const;
  bool ran_on_busy_link(const PathSegment& segment);
  /// Returns the first agent of each group that has a step on the path.
  std::vector<AgentId> groups_on(std::span<const PathSegment> segments) const;
  /// Gives the timer its share of the segment at this position. Returns the number of segments that this adds.
  std::size_t give_to_timer(const EndedUnit& unit, const LongerTimers::Expiry& longer, std::size_t position,
                            std::vector<PathSegment>& segments);

  const Roster& roster_;
  StepGraph& graph_;
  TimerCatalog& timers_;
  FaultFinder& faults_;
};

}  // namespace conclave

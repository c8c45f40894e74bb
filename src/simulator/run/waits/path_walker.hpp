// Follows the parents of steps from the end of a unit to its offer, and divides that time into parts. The segments add
// up to the latency, to the nanosecond. This is the plain path, before the rules of path_rules.hpp.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "observe/fault_timeline.hpp"
#include "simulator/run/waits/loss_log.hpp"
#include "simulator/run/waits/step_graph.hpp"
#include "simulator/run/waits/timer_catalog.hpp"

namespace conclave {

class PathWalker {
 public:
  /// Borrows all arguments but `partitions`, which has the positions of the partitions among the scenario's faults.
  PathWalker(StepGraph& graph, TimerCatalog& timers, const FaultTimeline& faults, const LossLog& losses,
             std::set<std::uint32_t> partitions);

  /// Replaces the segments by those of the unit, the latest first. None of them is empty.
  void walk(const EndedUnit& unit, std::vector<PathSegment>& segments);

  /// Says whether the agent was down or paused at this time.
  Circumstance stop_at(AgentId agent, Time time) const;

 private:
  class Cutter;

  void add_time_at_agent(const LoggedStep& step, Cutter& cutter) const;
  void add_busy_time(Time from, const Circumstance& slow, Cutter& cutter) const;
  void add_message(StepId id, StepId sender, Cutter& cutter);
  void add_timer(StepId id, const StepGraph::Origin& origin, Cutter& cutter);
  void add_stop(StepId id, StepId previous, Cutter& cutter) const;
  /// Returns null if the agent was running at this time.
  const Downtime* downtime_at(AgentId agent, Time time) const;
  Circumstance stop_of(AgentId agent, const Downtime& downtime) const;
  /// Says whether a benign fault of this kind impaired the agent during the window.
  Circumstance impairment_of(AgentId agent, BenignFault kind, TimeWindow during) const;
  const LoggedTcpCopy* tcp_copy_of(StepId id);

  StepGraph& graph_;
  TimerCatalog& timers_;
  const FaultTimeline& faults_;
  const LossLog& losses_;
  const std::set<std::uint32_t> partitions_;
  std::vector<char> is_impaired_;  ///< For each agent, whether it was ever stopped, slow, or had a faulty disk.
  std::map<AgentId, std::vector<LoggedTcpCopy>> tcp_copies_;  ///< Each list is ordered by message and receiver.
};

}  // namespace conclave

// Follows the parents of steps back through one stage of a unit, and divides that time into parts. The segments add up
// to the stage's length, to the nanosecond. This is the plain path, before the rules of unit_walker.hpp.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "observe/fault_timeline.hpp"
#include "simulator/run/waits/loss_log.hpp"
#include "simulator/run/waits/step_graph.hpp"
#include "simulator/run/waits/timer_catalog.hpp"

namespace conclave {

/// The period of a stage, with the steps at its ends.
struct PathStretch {
  StepId last;
  StepId first{};  ///< There is none if the stage begins with the unit's offer.
  Time from;
  Time until;
  AgentId owner = kNobody;  ///< The agent of that offer, if it has one.
};

class PathWalker {
 public:
  /// Borrows all arguments but `partitions`, which has the positions of the partitions among the scenario's faults.
  PathWalker(StepGraph& graph, TimerCatalog& timers, const FaultTimeline& faults, const LossLog& losses,
             std::set<std::uint32_t> partitions);

  /// Appends the segments, the latest first. None of them is empty. Returns whether the stage is closed: the walk has
  /// reached the very step that began it, so the unit has itself caused each step in between.
  bool walk(const PathStretch& stretch, std::vector<PathSegment>& segments);

  /// Returns the one fault that has stopped every copy which the setter of this timer has sent, if there is one. Those
  /// messages were an attempt only if the unit has later needed one of their kinds.
  Circumstance stopper_of_attempt(StepId expiry, const std::function<bool(const RecordType* kind)>& is_needed_later);
  /// Says whether the agent was down or paused at this time.
  Circumstance stop_at(AgentId agent, Time time) const;
  /// Returns null if the agent was running at this time.
  const Downtime* downtime_at(AgentId agent, Time time) const;

 private:
  class Cutter;
  struct MissedMessage {
    const RecordType* type = nullptr;
    StoppedCopies copies{};
  };

  void add_time_at_agent(const LoggedStep& step, Cutter& cutter) const;
  void add_busy_time(Time from, const Circumstance& slow, Cutter& cutter) const;
  void add_message(StepId id, StepId sender, Cutter& cutter);
  void add_timer(StepId id, const StepGraph::Origin& origin, Cutter& cutter);
  void add_work(StepId id, const StepGraph::Origin& origin, Cutter& cutter) const;
  void add_stop(StepId id, Cutter& cutter) const;
  bool leads_to_beginning(StepId id, const PathStretch& stretch);
  bool ran_on_busy_link(StepId expiry, StepId setter) const;
  void collect_misses();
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
  /// The copies that have reached stopped processes, by their sender and message. It is collected when it is needed.
  std::optional<std::map<std::pair<AgentId, std::uint64_t>, MissedMessage>> misses_;
};

}  // namespace conclave

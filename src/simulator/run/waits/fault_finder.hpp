// The rule `blame`: finds the fault that stands beside the wait for a timer. It looks for the losses and stops that met
//
//   1. the timer's attempt: the messages that descend from the step that set it, without another timer in between;
//   2. or else the timer's agent;
//   3. or else any agent of a group that exchanges messages with that agent's group,
//
// and takes the commonest. The result is an estimate, because the timer might have expired without that fault too.
#pragma once

#include <map>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "core/roster.hpp"
#include "observe/fault_timeline.hpp"
#include "simulator/run/waits/loss_log.hpp"
#include "simulator/run/waits/path_walker.hpp"

namespace conclave {

class FaultFinder {
 public:
  /// Borrows all arguments.
  FaultFinder(const Roster& roster, StepGraph& graph, const PathWalker& walker, const FaultTimeline& faults,
              const LossLog& log)
      : roster_(roster), graph_(graph), walker_(walker), faults_(faults), log_(log) {}

  /// `step` is the expiry of a timer, or a request for which a unit that was offered at `offered` has waited.
  Circumstance beside(StepId step, Time offered);
  /// Returns the agents to or from which the network has lost the attempt of this timer. Requires that the step that
  /// set the timer is known.
  std::vector<AgentId> unreached_by_attempt(StepId expiry);

 private:
  /// Each search examines at most so many losses.
  static constexpr std::size_t kExaminedMax = 128;
  /// The commonest circumstance of a range of `losses_`. The key has the range's start, its size, and an agent.
  using Votes = std::map<std::tuple<std::size_t, std::size_t, AgentId>, Circumstance>;

  void collect_losses();
  void collect_related_groups();
  AgentId first_of_group(AgentId agent) const { return roster_.group_of(agent).agents.first; }
  bool is_related(AgentId agent, AgentId other) const;
  void add_stopped_receiver(AgentId agent);
  std::span<const MessageLoss> losses_in(TimeWindow window) const;
  Circumstance during_timer(StepId expiry, StepId setter);
  bool descends_from(const MessageLoss& loss, StepId setter);
  Circumstance near_agent(AgentId agent, TimeWindow window);

  const Roster& roster_;
  StepGraph& graph_;
  const PathWalker& walker_;
  const FaultTimeline& faults_;
  const LossLog& log_;
  bool is_collected_ = false;
  /// The log's losses, and the messages that have reached stopped agents, in the order of time.
  std::vector<MessageLoss> losses_;
  std::map<StepId, Circumstance> during_timers_;
  Votes at_agents_;
  Votes around_groups_;  ///< The agent in the key is the first of its group.
  /// Each pair of different groups that have exchanged a message, by their first agents and in both orders.
  std::set<std::pair<AgentId, AgentId>> related_groups_;
};

}  // namespace conclave

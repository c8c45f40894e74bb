// A manager's side of a hierarchy: its subordinates, the tasks in its charge, and the choice of a worker for each task.
//
// Team owns seven parts, and callers use them directly. Each part borrows the rules, and only the parts above it:
//
//   WorkerEstimates    what each worker can do, how fast it is, and when it will be free
//   Subordinates       who has joined, what each subordinate has, and whether it has room for more
//   TeamTasks          the waiting and the assigned tasks, with their orders, results and recalls
//   WorkerChoice       the best worker for one task
//   WindowDispatcher   the pass over the queue that keeps each subordinate's window filled
//   BatchDispatcher    the pass that replaces it under `scheduler: backfill` and `elastic`
//   Rebalancer         the moves of tasks that have not started to idle workers
//
// Three jobs have no state of their own, so they are free functions on a Team: speculation.hpp, deadline_checks.hpp and
// task_progress.hpp. The containers from which the parts are built are in detail/.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/team/batch_dispatcher.hpp"
#include "protocols/hierarchy/team/rebalancer.hpp"
#include "protocols/hierarchy/team/subordinates.hpp"
#include "protocols/hierarchy/team/team_rules.hpp"
#include "protocols/hierarchy/team/team_tasks.hpp"
#include "protocols/hierarchy/team/window_dispatcher.hpp"
#include "protocols/hierarchy/team/worker_choice.hpp"
#include "protocols/hierarchy/team/worker_estimates.hpp"

namespace conclave {

/// Team itself has only the transitions that concern several parts. A reference to a part is valid until disband().
class Team {
 public:
  /// `transfer` is the name in the WorkKeys of the transfers that carry its orders.
  Team(const TeamRules& rules, std::uint32_t transfer);

  const TeamRules& rules() const { return parts_->rules; }
  const WorkerEstimates& estimates() const { return parts_->estimates; }
  Subordinates& subordinates() { return parts_->subordinates; }
  const Subordinates& subordinates() const { return parts_->subordinates; }
  TeamTasks& tasks() { return parts_->tasks; }
  const TeamTasks& tasks() const { return parts_->tasks; }
  WorkerChoice& worker_choice() { return parts_->choice; }
  WindowDispatcher& window_dispatcher() { return parts_->window_dispatcher; }
  /// Returns null unless the manager is a batch system.
  BatchDispatcher* batch_dispatcher() { return parts_->batch_dispatcher.get(); }
  Rebalancer& rebalancer() { return parts_->rebalancer; }

  /// The manager holds the first of these nodes from now on. The tasks of subordinates that have left wait again. Those
  /// of `kept` have unchanged branches, and the others must join anew.
  void reset(const View& view, const std::vector<OrgNode>& nodes, const std::set<AgentId>& kept);
  void set_window(std::uint32_t window);
  /// The manager's host has restarted, which has ended its transfers, timers and pauses.
  void restart(const View& view, Outbox& out);
  /// Drops all subordinates and tasks. Transfers may still be under way, so later ones continue their numbers.
  void disband();
  /// Returns workers among which the job's tasks would be placed now: at most three for each task.
  std::set<AgentId> likely_workers(Time now, const HierarchyJob& job);
  /// Assigns the waiting tasks that can be assigned. Returns those that the manager must execute itself.
  std::vector<OrderPtr> dispatch(const View& view, Epoch epoch, Outbox& out);

 private:
  /// The parts refer to each other, so they never move, and are only replaced together.
  struct Parts {
    Parts(const TeamRules& team_rules, OrderSender sender);

    TeamRules rules;
    WorkerEstimates estimates;
    Subordinates subordinates;
    TeamTasks tasks;
    WorkerChoice choice;
    WindowDispatcher window_dispatcher;
    std::unique_ptr<BatchDispatcher> batch_dispatcher;
    Rebalancer rebalancer;
  };

  std::unique_ptr<Parts> parts_;
};

}  // namespace conclave

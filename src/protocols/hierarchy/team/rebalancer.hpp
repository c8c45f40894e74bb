// Moves tasks that have not started. A manager assigns a task by estimates, before a worker is free for it. So the task
// can end up waiting in one branch while a worker of another is idle.
//
//   manager     -> subordinate   reclaim   return up to n of these tasks, if they have not started
//   subordinate -> manager       result    marked as untried
//
// A subordinate forwards the request down its branch, because only a worker knows which tasks have started. So a move
// never discards work. If the returned task is lost, the subordinate's heartbeat lacks it, and the order is sent again.
//
// A manager counts cores: a branch has an idle worker if it has fewer tasks of a kind than workers for it, and a
// waiting task if it has more. A task stays if the idle worker would end it later, because it is slow or lacks the
// data. A branch whose load differs from what it was given says so (load.hpp).
//
// Moves would hide the faults of a bad scheduler, so a static schedule pins its tasks, and `rebalance: false` pins all.
//
// Assigning tasks only to free workers would avoid moves, but cost a round trip through all levels for each task.
// Speculative copies also reach idle workers, but can execute a task twice. Counts of idle and waiting tasks in the
// heartbeats would be exact for workers with several roles, but would enlarge every heartbeat. So a worker can be idle
// for a few heartbeats before a task reaches it, and without heartbeats only teams move tasks.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/team/team_tasks.hpp"
#include "protocols/hierarchy/team/worker_choice.hpp"

namespace conclave {

struct HierarchyLoad;

/// Invariant: balance() never reclaims assigned tasks at two heartbeats in a row, because they need time to return.
class Rebalancer {
 public:
  /// The free cores of the workers that are direct subordinates.
  struct IdleCores {
    /// The kinds of tasks for which one of these workers has the role, as bits.
    std::uint32_t skills = 0;
    std::uint32_t cores = 0;
    /// The mean speed of these cores.
    std::uint64_t speed = 0;
  };
  /// The fate of a task that a subordinate has returned.
  struct Returned {
    /// If false, the task goes back to the member that gave it to this manager.
    bool handled = false;
    /// If it is set, the task was reclaimed for `peer`, and has left the team's charge.
    OrderPtr loan{};
    AgentId peer = kNobody;
  };

  /// Borrows all arguments.
  Rebalancer(const TeamRules& rules, WorkerEstimates& estimates, Subordinates& subordinates, TeamTasks& tasks,
             const WorkerChoice& choice)
      : rules_(rules), estimates_(estimates), subordinates_(subordinates), tasks_(tasks), choice_(choice) {}

  // The load of the whole team.

  IdleCores idle_cores() const;
  /// Returns true if a worker below could start the task at once.
  bool has_idle_core_for(const HierarchyDelegate& order) const;
  /// Returns true if a task waits here, or in a branch that has more tasks than cores for them.
  bool has_waiting() const;
  /// Adds the tasks that wait here, and the load of each branch.
  void add_load(HierarchyLoad& load) const;
  /// Returns true if that load may differ from the tasks that this manager was given.
  bool hides_load() const;

  // Moves.

  /// Call this before each reset of the tasks.
  void note_reorganisation();
  /// Call this at each heartbeat. It lets corrected speeds and reported loads expire, and reclaims waiting tasks for
  /// the workers that were idle at the last heartbeat too.
  void balance(const View& view, Epoch epoch, Outbox& out);
  /// Passes a superior's request on to the subordinates. Returns for how many tasks it has asked, at most `most`.
  std::uint32_t forward_reclaim(const HierarchyReclaim& request, std::uint32_t most, Outbox& out);
  /// Reclaims tasks for a peer's idle workers, if these would end them no later. Returns for how many it has asked.
  std::uint32_t reclaim_for(const View& view, AgentId peer, const HierarchySteal& steal,
                            const TeamTasks::OrderFilter& wanted, std::uint32_t most, Outbox& out);
  /// Takes a task that an agent has returned untried. If this manager has reclaimed it, it goes to an idle worker or
  /// into the queue.
  Returned note_returned(const View& view, AgentId from, TaskName name);
  /// Returns the less urgent half of the waiting tasks that a team with these skills can borrow and that `may_go`, but
  /// no more than the rounded `share_of_kind` of each kind. They leave the team's charge.
  std::vector<OrderPtr> give_away_half(std::uint32_t skills, const std::function<bool(TaskName)>& may_go,
                                       const std::function<double(std::uint32_t)>& share_of_kind);

 private:
  using AssignmentFilter = std::function<bool(const TaskAssignment&)>;

  bool ends_no_later(const View& view, const TaskAssignment& given, Time done) const;
  std::vector<TaskAssignment*> tasks_in(const Subordinate& subordinate);
  std::uint32_t reclaim(AgentId claimant, const AssignmentFilter& wanted, const AssignmentFilter& take_place,
                        Epoch epoch, Outbox& out);

  const TeamRules& rules_;
  WorkerEstimates& estimates_;
  Subordinates& subordinates_;
  TeamTasks& tasks_;
  const WorkerChoice& choice_;
  /// True if the organisation has changed since the waiting tasks were planned. They lose their plans as soon as a
  /// worker stays idle.
  bool plans_outdated_ = false;
  /// True if the last heartbeat has reclaimed tasks.
  bool reclaimed_ = false;
  /// The time of the last heartbeat. A task that was assigned since is too new to move.
  Time balanced_at_;
};

}  // namespace conclave

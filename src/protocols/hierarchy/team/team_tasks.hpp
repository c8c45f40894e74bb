// The tasks in a manager's charge. Each one waits in the queue, or is assigned to a subordinate, or to two if it has a
// speculative copy. The first result counts.
//
// TeamTasks moves tasks between these states, sends their orders and recalls, and tells the estimates and the model of
// deadlines about each move. It chooses no worker and decides no deadline.
//
//   team_tasks.cpp           the queue, new assignments, reorganisations, failures and the sending of orders
//   team_tasks_results.cpp   the ways in which an assignment ends
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/team/detail/deadline_model.hpp"
#include "protocols/hierarchy/team/detail/order_sender.hpp"
#include "protocols/hierarchy/team/detail/task_queue.hpp"
#include "protocols/hierarchy/team/subordinates.hpp"
#include "protocols/hierarchy/team/team_rules.hpp"
#include "protocols/hierarchy/team/worker_estimates.hpp"

namespace conclave {

/// Invariants:
///
/// - Every waiting task is in charge, and so is the task of every assignment that is not redundant.
/// - Every doubled task is in charge.
/// - given() is the sum of the subordinates' open assignments.
class TeamTasks {
 public:
  using OrderFilter = std::function<bool(const HierarchyDelegate&)>;

  /// Borrows the first three arguments.
  TeamTasks(const TeamRules& rules, WorkerEstimates& estimates, Subordinates& subordinates, OrderSender sender);

  const TaskQueue& queue() const { return queue_; }
  const OrderSender& sender() const { return sender_; }
  const DeadlineModel& deadlines() const { return deadlines_; }
  const std::set<TaskName>& in_charge() const { return in_charge_; }
  const std::set<TaskName>& doubled() const { return doubled_; }
  std::size_t given() const { return given_; }
  std::uint32_t lowest_priority() const { return lowest_priority_; }
  const std::map<AgentId, std::uint32_t>& queued() const { return queued_; }
  /// Returns the tasks in charge, and the inherited ones of the subordinates that have joined, in ascending order.
  std::vector<TaskName> held() const;
  /// Returns the worker of these branches that would end the task first, whether or not its branch has room.
  Workforce::Choice soonest_in(const View& view, const HierarchyDelegate& order,
                               const std::vector<std::uint32_t>& branches) const;

  // Waiting tasks. Those that a function returns have left the manager's charge.

  /// Takes charge of a task. Does nothing if the task is in charge already.
  void enqueue(const OrderPtr& ready);
  /// Drops a task if it waits.
  void withdraw(TaskName name);
  /// At the root: the task has lost a worker, and may have crashed it. Until its job ends, it goes to an elector only
  /// if no other worker can run it, because the root needs a majority of the electors.
  void keep_from_electors(TaskName name);
  /// Lets the tasks that take_back() has paused for this incident be assigned again.
  void end_pause(std::uint64_t incident) { queue_.end_pause(incident); }
  /// Removes the planned workers of all waiting tasks.
  void drop_plans() { queue_.drop_plans(); }
  std::vector<OrderPtr> give_away_all();
  /// Returns up to `most` of the least urgent tasks that are `wanted`.
  std::vector<OrderPtr> take_waiting(const OrderFilter& wanted, std::size_t most);
  /// Returns up to `most` of the most urgent tasks of these kinds, which are given as bits.
  std::vector<OrderPtr> take_kinds(std::uint32_t kinds, std::size_t most);
  /// Returns the tasks that no worker below can execute.
  std::vector<OrderPtr> take_hopeless();

  // Dispatching. A task that is taken from the queue stays in charge, and must go to give() or give_up().

  TaskQueue::Pass begin_pass() { return TaskQueue::Pass(queue_); }
  OrderPtr take_from_queue(TaskQueue::Position position) { return queue_.take(position); }
  /// Ends the manager's charge of these tasks, and returns them.
  std::vector<OrderPtr> give_up(std::vector<OrderPtr> orders);
  /// Assigns a task to a subordinate, with the chosen worker of its branch. The order leaves at send_waiting().
  /// The assignment replaces a redundant copy that the subordinate still has.
  void give(const View& view, AgentId agent, const OrderPtr& order, const Workforce::Choice& choice);
  /// Assigns a speculative copy. Requires a task that exactly one other subordinate is executing.
  void give_copy(const View& view, AgentId agent, const OrderPtr& order, const Workforce::Choice& choice);

  // Reorganisations, failures and restarts.

  /// Replaces the subordinates by those of the first node. The tasks of those that have left wait again. Those of
  /// `kept` have unchanged branches, and need not join again. Requires that the estimates have been reset.
  void reset(const View& view, const std::vector<OrgNode>& nodes, const std::set<AgentId>& kept);
  /// A subordinate has taken its place, and has the tasks `held`. Returns true if others that it was given wait again.
  /// Ignores other agents.
  bool note_joined(const View& view, AgentId agent, std::uint32_t members, const std::vector<TaskName>& held);
  /// Tasks that were enqueued after a subordinate had joined with them count as assigned to it. Those that a
  /// subordinate has completed already go to it again, so that it repeats the result instead of the work.
  void adopt_inherited(const View& view);
  /// Ends all assignments of a subordinate, and returns their tasks. They wait until end_pause() for this incident.
  /// Ignores other agents.
  std::vector<TaskName> take_back(const View& view, AgentId agent, std::uint64_t incident);
  /// The manager's host has restarted, which has ended all transfers and pauses.
  void restart(Time now);

  // Orders.

  /// Sends the orders that can leave now.
  void send_waiting(const View& view, Epoch epoch, Outbox& out);
  /// The transfer of an order has ended, so others may leave.
  void on_transfer_end(const View& view, const WorkFinished& transfer, Epoch epoch, Outbox& out);
  /// Sends the orders again that were delivered before `before`, and whose tasks are not among those `held`. Ignores
  /// an agent that is no subordinate.
  void replace_lost(const View& view, AgentId agent, const std::vector<TaskName>& held, Time before, Epoch epoch,
                    Outbox& out);

  // The end of assignments.

  /// A subordinate announces that a task's result is on its way. Returns false if that was known, or if the task is not
  /// assigned to this agent.
  bool note_finished(AgentId agent, TaskName name);
  /// Takes a result. Returns false if it does not decide the task, because another copy has succeeded or still may.
  bool settle(const View& view, AgentId agent, const HierarchyResult& result, Outbox& out);
  /// Ends an open assignment, and returns it. The task stays in charge, so the caller must pass it on.
  TaskAssignment take(const View& view, AgentId agent, TaskName name, Subordinates::Ending ending);
  /// Queues the task of an ended assignment, unless another copy has completed it or is still open.
  void wait_again(const TaskAssignment& ended);
  /// Drops a task here, and recalls it from the subordinates that have it.
  void recall(const View& view, TaskName name, Outbox& out, Epoch epoch);
  /// Drops all tasks of a job here, and recalls them from the subordinates.
  void recall_job(const View& view, std::uint64_t job, Epoch epoch, Outbox& out);
  /// Drops all tasks of a job without a message.
  void forget(const View& view, std::uint64_t job);
  /// Call this at a subordinate's heartbeat. If it has a task with model calls, those excuse all delays until now.
  void note_open_calls(Time now, const Subordinate& subordinate);

 private:
  void adopt(const View& view, AgentId agent, const OrderPtr& order);
  void call_off_copies(const View& view, TaskName name, Epoch epoch, Outbox& out);

  const TeamRules& rules_;
  WorkerEstimates& estimates_;
  Subordinates& subordinates_;
  TaskQueue queue_;
  OrderSender sender_;
  DeadlineModel deadlines_;

  /// The tasks that wait or are assigned, and that have no result yet.
  std::set<TaskName> in_charge_;
  /// The tasks in charge that two subordinates are executing. The first result recalls the other copy.
  std::set<TaskName> doubled_;
  /// The number of assignments that have been made and have not ended.
  std::size_t given_ = 0;
  /// The lowest and the highest priority of all tasks that have ever been assigned. While they are equal, no task has
  /// overtaken another.
  std::uint32_t lowest_priority_ = UINT32_MAX;
  std::uint32_t highest_priority_ = 0;

  /// The tasks whose orders avoid electors whenever they are enqueued. They stay here until their job is forgotten.
  std::set<TaskName> kept_from_electors_;
  /// The tasks that a subordinate had inherited when it joined, and that have not been enqueued since.
  std::map<TaskName, AgentId> brought_;
  /// The enqueued tasks that a subordinate has brought or completed, until adopt_inherited() assigns them to it.
  std::vector<std::pair<AgentId, OrderPtr>> adoptable_;

  /// For each worker, the time at which its latest result arrived.
  std::map<AgentId, Time> finished_;
  /// For each worker, the number of tasks that have waited there behind another since the last reorganisation. A task
  /// that has waited for data does not count. The root's audit takes it as evidence that a manager favours workers.
  std::map<AgentId, std::uint32_t> queued_;
};

}  // namespace conclave

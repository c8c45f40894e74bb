// The work of one agent: tasks one after the other, in the order of arrival, computed on its host. Who has less of a
// skill than its role needs takes longer in that proportion. A task that is called off stops at once.
//
// With several cores as many tasks run at once. With direct data a task waits for its inputs, and later ones overtake
// it, unless a static schedule has them follow it.
//
// Tasks of a higher priority go first. One that lacks cores or memory holds up those behind it, so it cannot starve. A
// task with a time slice gives way to it at the end of a slice, and later resumes where it has stopped.
//
// A task with calls holds its cores while the member's ModelCaller runs its conversation. It cannot be preempted.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/profile.hpp"

namespace conclave {

class ModelCaller;
class WorkerRoles;

/// A task takes at most so many times as long as it would an able agent.
inline constexpr std::uint64_t kSlowdownMax = 100;

class Labour {
 public:
  /// Borrows the caller, which tasks with calls require. `model` replaces the caller's, unless it is empty.
  /// With `sells`, it describes each computation to the layer `auctioned`.
  Labour(Profile truth, std::vector<std::uint32_t> needs, std::uint32_t cores = 1, bool direct_data = false,
         ModelCaller* caller = nullptr, std::string model = {}, bool sells = false)
      : truth_(std::move(truth)),
        needs_(std::move(needs)),
        cores_(cores),
        direct_data_(direct_data),
        caller_(caller),
        model_(std::move(model)),
        sells_(sells) {}

  /// From now on it changes its role for a task if its place permits that.
  void switch_among(std::vector<RoleSection> roles);
  void take_roles(const OrgNode& place);

  /// Queues a task, which must fit its cores and its memory. False if it has it already, or has done it.
  bool take(const View& view, AgentId manager, const OrderPtr& order, Outbox& out);
  /// The result of the computation that has ended, for `manager`; null if it was called off.
  ResultPtr finish(const View& view, const WorkFinished& work, Outbox& out);
  /// The same for a conversation of the caller that has ended.
  ResultPtr finish(const View& view, const ConversationResult& conversation, Outbox& out);
  /// Forgets a task and cancels its computation. If it was under way, returns how much work it would have been;
  /// otherwise null.
  ResultPtr drop(const View& view, TaskName name, Outbox& out);
  /// The same for several tasks, none of which starts meanwhile. No result is null.
  std::vector<ResultPtr> drop(const View& view, const std::vector<TaskName>& names, Outbox& out);
  /// Removes and returns the last of the requested tasks that have not started. It keeps at least one task.
  std::vector<OrderPtr> release(const View& view, const HierarchyReclaim& request, Outbox& out);
  /// Removes and returns the queued tasks after the first `kept`, except those that are under way or fall to it as a
  /// manager.
  std::vector<OrderPtr> shed(std::size_t kept);
  /// What it has is its by the order of this epoch now.
  void renew(AgentId manager, Epoch epoch);
  /// What it did, if it did that.
  ResultPtr done(TaskName name) const;
  /// The results of all that it has done of jobs that are not over.
  const std::map<TaskName, ResultPtr>& all_done() const { return done_; }
  /// In the queue or under way, ascending.
  std::vector<TaskName> held() const;
  /// The tasks that are under way, ascending.
  std::vector<TaskName> running() const;
  /// True if exactly those tasks run that would if each started in the order of arrival as soon as it had its cores.
  bool runs_in_order_of_arrival() const;
  /// After an outage: computations that were under way begin again, and conversations continue.
  void restart(const View& view, Outbox& out);
  /// After an outage: removes and returns all tasks except the conversations that are under way.
  std::vector<OrderPtr> abandon();
  std::uint32_t cores() const { return cores_; }
  /// The inputs that must come from other workers first, as indices into the task's `after`.
  std::vector<std::uint32_t> missing_inputs(const HierarchyDelegate& order) const;
  /// The result of another worker has arrived.
  void receive(const View& view, TaskName result, Outbox& out);
  /// The tasks that are not under way.
  std::vector<OrderPtr> queued() const;
  /// Those that wait and those that are under way.
  std::vector<OrderPtr> orders() const;
  bool idle() const { return queue_.empty(); }

  struct Outlook {
    OrderPtr order;
    bool has_started = false;
    /// The estimated time until the task ends. For a task that is late, it is the delay so far.
    Duration left{};
  };
  /// Estimates the end of each task from the declared speed and abilities, in the order of the queue.
  std::vector<Outlook> outlook(Time now) const;

 private:
  struct Item {
    AgentId manager;
    OrderPtr order;
    std::uint64_t arrival = 0;  ///< Numbers the tasks as they arrive.
    /// The key of its current computation or of its conversation; 0 if it waits.
    std::uint64_t computation = 0;
    std::uint64_t left = 0;  ///< work that has not been begun; above 0 for a waiting task if it is preempted
    Time began{};            ///< or resumed
    Time truly_began{};      ///< for the trace
    Duration ran{};          ///< before it was last preempted
    Duration truly_ran{};
    bool failed = false;  ///< a computation of it has failed
    RecordPtr started{};  ///< the TaskStarted of its execution

    const TaskDetails& details() const { return details_of(order->task); }
  };
  ResultPtr remove(const View& view, TaskName name, Outbox& out);
  void annotate(const Item& item, bool withdrawn, Outbox& out) const;
  bool ready(const Item& item) const;
  bool has_room(const TaskDetails& details) const;
  void vacate(const TaskDetails& details);
  bool must_yield(const Item& item) const;
  void preempt(const View& view, Item& item, Outbox& out);
  ResultPtr conclude(const View& view, const std::deque<Item>::iterator& item, const std::optional<CallsResult>& calls,
                     Outbox& out);
  void say_finished(const HierarchyDelegate& order, const HierarchyResult& result, Duration took, Outbox& out) const;
  bool take_role_for(const Item& item, Outbox& out);
  void fill_cores(const View& view, Outbox& out);
  void begin(const View& view, Item& item, Outbox& out);
  void compute(Item& item, Outbox& out);
  std::uint64_t flops_of(const HierarchyDelegate& order) const;
  std::uint64_t slowed_by_ability(std::uint64_t flops, std::uint32_t kind) const;
  Duration expected_time(const HierarchyDelegate& order) const;

  Profile truth_;
  std::vector<std::uint32_t> needs_;  ///< by kind of task
  std::uint32_t cores_;
  bool direct_data_;
  ModelCaller* caller_;
  std::string model_;
  bool sells_;
  std::shared_ptr<WorkerRoles> roles_;  ///< null unless it may switch roles
  AgentId self_ = kNobody;
  std::deque<Item> queue_;     ///< by priority, then by arrival
  std::uint32_t running_ = 0;  ///< cores in use
  std::uint64_t memory_used_ = 0;
  std::uint64_t oldest_ = 0;  ///< job of which results are kept
  std::uint64_t computations_ = 0;
  std::uint64_t arrivals_ = 0;
  std::set<TaskName> received_;
  std::map<TaskName, ResultPtr> done_;
};

}  // namespace conclave

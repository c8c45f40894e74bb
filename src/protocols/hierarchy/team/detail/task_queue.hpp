// The tasks that wait at a manager for a subordinate. They are ordered by priority, then by the turn of their job, then
// by urgency, and finally by name.
//
// The queue also owns an index of placement classes, with which a pass jumps over the tasks that no worker can take,
// the pauses of tasks after an incident, and the list of jobs whose static schedules no longer apply. It sends nothing,
// and knows no worker.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "protocols/hierarchy/messages.hpp"

namespace conclave {

/// Invariant: the index has the class of every waiting task, with a rank that no task of that class precedes, and an
/// amount of work that none is below.
class TaskQueue {
 public:
  /// The priority, turn, urgency and name of a task. The lowest rank goes first.
  using Rank = std::tuple<std::uint32_t, std::uint64_t, std::uint64_t, TaskName>;
  /// Tasks of one class can go to the same workers. The parts are the kind of order, the kind of task, its cores, its
  /// memory, its job if it has a table of times, the author of the result that it reviews, and whether it avoids
  /// electors.
  using PlacementClass =
      std::tuple<OrderKind, std::uint32_t, std::uint32_t, std::uint64_t, std::optional<std::uint64_t>, AgentId, bool>;
  /// Points to a rank and its order, and stays valid until that task leaves.
  using Position = std::map<Rank, OrderPtr>::const_iterator;
  class Pass;

  static PlacementClass placement_class(const HierarchyDelegate& order);
  /// Returns the order without its planned worker. A further attempt at a task stays with its author.
  static OrderPtr without_plan(const OrderPtr& order);

  bool empty() const { return tasks_.empty(); }
  std::size_t size() const { return tasks_.size(); }
  /// True if each waiting task fits any free core of a worker with its role. It can be false until the queue is empty.
  bool has_only_plain_tasks() const { return has_only_plain_tasks_; }
  Position begin() const { return tasks_.begin(); }
  Position end() const { return tasks_.end(); }
  /// The task that goes last. Requires that one waits.
  const HierarchyDelegate& last() const { return *tasks_.rbegin()->second; }

  void add(const OrderPtr& order);

  /// Removes the task at this position, and returns its order.
  OrderPtr take(Position position);
  /// Removes and returns up to `most` tasks that are `wanted`, from the front of the queue.
  template <class Filter>
  std::vector<OrderPtr> take_first(const Filter& wanted, std::size_t most = SIZE_MAX) {
    std::vector<OrderPtr> orders;
    for (Position next = begin(); next != end() && orders.size() < most;)
      if (const Position each = next++; wanted(*each->second)) orders.push_back(take(each));
    return orders;
  }
  /// Removes and returns up to `most` tasks that are `wanted`, from the back of the queue.
  template <class Filter>
  std::vector<OrderPtr> take_last(const Filter& wanted, std::size_t most) {
    std::vector<OrderPtr> orders;
    for (Position each = end(); each != begin() && orders.size() < most;)
      if (wanted(*(--each)->second)) orders.push_back(take(each++));
    return orders;
  }
  /// Removes and returns all tasks, and ends all pauses.
  std::vector<OrderPtr> take_all();
  /// Returns false if no task waits with the rank of this order.
  bool remove(const HierarchyDelegate& order);
  /// Returns false if no task of this name waits. It searches the whole queue.
  bool remove(TaskName name);
  void remove_job(std::uint64_t job);

  /// No pass offers this task until the pause of `incident` ends.
  void pause(TaskName name, std::uint64_t incident) { paused_[name] = incident; }
  bool is_paused(TaskName name) const { return paused_.contains(name); }
  void end_pause(std::uint64_t incident);
  void end_all_pauses() { paused_.clear(); }

  /// Removes the planned workers of all waiting tasks.
  void drop_plans();
  /// Like drop_plans(), and also for the tasks that the jobs of `open_tasks` add later. It replaces the jobs of an
  /// earlier call.
  void drop_plans_of_jobs(const std::set<TaskName>& open_tasks);

 private:
  struct ClassBounds {
    Rank first;
    std::uint64_t least_flops = 0;
  };

  static Rank rank_of(const HierarchyDelegate& order);
  /// Returns the next position.
  Position erase(Position position);

  std::map<Rank, OrderPtr> tasks_;
  /// The number of waiting tasks of each job that has any.
  std::map<std::uint64_t, std::size_t> tasks_of_job_;
  /// The index of classes. It keeps a class whose tasks have left until a pass has reached the end of the queue.
  std::map<PlacementClass, ClassBounds> classes_;
  bool has_only_plain_tasks_ = true;
  /// The incident for which each paused task waits.
  std::map<TaskName, std::uint64_t> paused_;
  /// The jobs whose tasks lose their planned workers when they are added.
  std::set<std::uint64_t> unplanned_jobs_;
};

/// Visits the tasks in their order, for one round of dispatching. No task may be added until finish(), and only take()
/// may remove the current one.
class TaskQueue::Pass {
 public:
  explicit Pass(TaskQueue& queue) : queue_(queue), position_(queue.begin()) {}

  /// Returns false at the end of the queue, and once all classes are skipped. The methods below, except finish(),
  /// require a current task.
  bool has_task() const { return position_ != queue_.end() && skipped_.size() < queue_.classes_.size(); }
  Position position() const { return position_; }
  const OrderPtr& order() const { return position_->second; }

  /// Call this first for each task. Returns true if the task may be assigned. Otherwise it is paused or its class is
  /// skipped, and the pass has moved on. `skips_class` adds its class to the skipped ones beforehand.
  bool examine(bool skips_class);
  /// The later tasks of the examined task's class are not offered in this pass.
  void skip_class() { skipped_.insert(examined_class_); }
  /// No waiting task of the examined task's class has less work.
  std::uint64_t least_flops_of_class() const { return queue_.classes_.at(examined_class_).least_flops; }
  /// Leaves the current task in the queue, and moves on.
  void leave() { ++position_; }
  /// Removes the current task from the queue, and moves on.
  void take() { position_ = queue_.erase(position_); }
  /// If the pass has reached the end, removes the classes that it has not met from the index, and renews the least
  /// work of those that it has not skipped.
  void finish();

 private:
  Position next_of_other_class() const;

  TaskQueue& queue_;
  Position position_;
  PlacementClass examined_class_;
  /// The least work among the examined tasks of each class.
  std::map<PlacementClass, std::uint64_t> met_;
  std::set<PlacementClass> skipped_;
  /// True if the previous task was skipped. One jump is enough for a run of skipped tasks.
  bool skipping_ = false;
};

}  // namespace conclave

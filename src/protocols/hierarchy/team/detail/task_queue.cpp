#include "protocols/hierarchy/team/detail/task_queue.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

TaskQueue::Rank TaskQueue::rank_of(const HierarchyDelegate& order) {
  return {~details_of(order.task).priority, order.turn(), ~order.urgency, order.name};
}

TaskQueue::PlacementClass TaskQueue::placement_class(const HierarchyDelegate& order) {
  const TaskDetails& details = details_of(order.task);
  const std::optional<std::uint64_t> table = details.times.empty() ? std::nullopt : std::optional(order.name.job);
  const bool avoids_electors = order.avoids_electors.has_value();
  return {order.kind, order.task.kind, details.cores, details.memory, table, details.author, avoids_electors};
}

OrderPtr TaskQueue::without_plan(const OrderPtr& order) {
  if (order->only == kNobody || details_of(order->task).previous != kNoTask) return order;
  HierarchyDelegate unplanned = *order;
  unplanned.only = kNobody;
  if (unplanned.position) unplanned.position->follows = kNoTask;
  return share(std::move(unplanned));
}

void TaskQueue::add(const OrderPtr& order) {
  const TaskDetails& details = details_of(order->task);
  const bool is_plain =
      !details.constrained() && details.author == kNobody && order->only == kNobody && !order->avoids_electors;
  has_only_plain_tasks_ = is_plain && (has_only_plain_tasks_ || empty());

  const Rank rank = rank_of(*order);
  const std::uint64_t job = order->name.job;
  if (tasks_.emplace(rank, unplanned_jobs_.contains(job) ? without_plan(order) : order).second) tasks_of_job_[job]++;
  const std::uint64_t flops = order->task.flops;
  ClassBounds& bounds = classes_.try_emplace(placement_class(*order), ClassBounds{rank, flops}).first->second;
  bounds = {std::min(bounds.first, rank), std::min(bounds.least_flops, flops)};
}

TaskQueue::Position TaskQueue::erase(Position position) {
  const auto count = tasks_of_job_.find(position->second->name.job);
  CONCLAVE_ASSERT(count != tasks_of_job_.end());
  if (--count->second == 0) tasks_of_job_.erase(count);
  return tasks_.erase(position);
}

OrderPtr TaskQueue::take(Position position) {
  CONCLAVE_ASSERT(position != end());
  OrderPtr order = position->second;
  erase(position);
  return order;
}

std::vector<OrderPtr> TaskQueue::take_all() {
  end_all_pauses();
  return take_first([](const HierarchyDelegate&) { return true; });
}

bool TaskQueue::remove(const HierarchyDelegate& order) {
  const auto found = tasks_.find(rank_of(order));
  if (found == tasks_.end()) return false;
  erase(found);
  return true;
}

bool TaskQueue::remove(TaskName name) {
  const auto found = std::ranges::find_if(tasks_, [&](const auto& each) { return each.second->name == name; });
  if (found == tasks_.end()) return false;
  erase(found);
  return true;
}

void TaskQueue::remove_job(std::uint64_t job) {
  if (tasks_of_job_.erase(job) == 0) return;
  std::erase_if(tasks_, [&](const auto& each) { return each.second->name.job == job; });
}

void TaskQueue::end_pause(std::uint64_t incident) {
  std::erase_if(paused_, [&](const auto& each) { return each.second == incident; });
}

void TaskQueue::drop_plans() {
  for (auto& [rank, order] : tasks_) order = without_plan(order);
}

void TaskQueue::drop_plans_of_jobs(const std::set<TaskName>& open_tasks) {
  unplanned_jobs_.clear();
  for (const TaskName name : open_tasks) unplanned_jobs_.insert(name.job);
  drop_plans();
}

bool TaskQueue::Pass::examine(bool skips_class) {
  examined_class_ = placement_class(*order());
  const auto [met, is_new] = met_.try_emplace(examined_class_, UINT64_MAX);
  met->second = std::min(met->second, order()->task.flops);
  if (is_new) {
    const auto indexed = queue_.classes_.find(examined_class_);
    CONCLAVE_ASSERT(indexed != queue_.classes_.end() && indexed->second.first <= position_->first);
    indexed->second.first = position_->first;
  }

  if (skips_class) skip_class();
  const bool skips = skipped_.contains(examined_class_) || queue_.is_paused(order()->name);
  if (skips) position_ = skipping_ ? std::next(position_) : next_of_other_class();
  skipping_ = skips;
  return !skips;
}

/// The next position that may have a task whose class is not skipped.
TaskQueue::Position TaskQueue::Pass::next_of_other_class() const {
  std::optional<Rank> next;
  for (const auto& [each, bounds] : queue_.classes_) {
    if (skipped_.contains(each)) continue;
    if (bounds.first <= position_->first) return std::next(position_);
    next = std::min(bounds.first, next.value_or(bounds.first));
  }
  return next ? queue_.tasks_.lower_bound(*next) : std::next(position_);
}

void TaskQueue::Pass::finish() {
  if (position_ != queue_.end()) return;
  std::erase_if(queue_.classes_, [&](const auto& each) { return !met_.contains(each.first); });
  for (const auto& [each, least_flops] : met_)
    if (!skipped_.contains(each)) queue_.classes_.at(each).least_flops = least_flops;
}

}  // namespace conclave

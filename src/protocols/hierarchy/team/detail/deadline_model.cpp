#include "protocols/hierarchy/team/detail/deadline_model.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

namespace {

/// Work may take this multiple of its expected time, because machines are shared and estimates are inexact.
constexpr double kTimesExpected = 3;

constexpr double kBackoffPerCopy = 2;

Duration stretched(Duration time, double factor) {
  return Duration(static_cast<std::int64_t>(std::min(static_cast<double>(time.count()) * factor, 1e18)));
}

std::uint64_t input_and_result_bytes(const HierarchyDelegate& order) {
  return order.task.bytes + bytes_taken(order.task);
}

}  // namespace

bool DeadlineModel::has_bounded_work(const JobTask& task) {
  return task.uncertainty <= 1000 && !details_of(task).varies;
}

void DeadlineModel::note_organisation(const std::vector<OrgNode>& nodes) {
  std::uint64_t slowest = own_link_.bits_per_second;
  for (std::size_t i = 1; i < nodes.size(); i++)
    if (nodes[i].link > 0) slowest = std::min(slowest, nodes[i].link);
  slowest_link_ = Bandwidth{slowest};
}

void DeadlineModel::note_assigned(const TaskAssignment& assignment) {
  CONCLAVE_ASSERT(assignment.ended_bytes_at_start == ended_bytes_);
  if (details_of(assignment.order->task).calls) note_open_calls(assignment.since);
  longest_task_ = std::max(longest_task_, assignment.takes);
  assigned_bytes_ += input_and_result_bytes(*assignment.order);
}

void DeadlineModel::note_ended(const TaskAssignment& assignment) {
  CONCLAVE_ASSERT(assignment.takes <= longest_task_);
  ended_bytes_ += input_and_result_bytes(*assignment.order);
}

void DeadlineModel::note_overdue(const TaskAssignment& assignment) {
  CONCLAVE_ASSERT(assignment.is_delivered());
  if (!assignment.redundant) overdue_without_result_.insert(assignment.order->name);
}

void DeadlineModel::note_result(TaskName name, Duration elapsed) {
  overdue_without_result_.erase(name);
  longest_task_ = std::max(longest_task_, elapsed);
}

void DeadlineModel::note_completed(const TaskAssignment& assignment, Duration elapsed) {
  note_actual_work(assignment);
  note_call_time(assignment.order->task, elapsed);
}

void DeadlineModel::note_actual_work(const TaskAssignment& assignment) {
  const JobTask& task = assignment.order->task;
  const auto actual = static_cast<double>(task.actual_flops), estimate = static_cast<double>(task.flops);
  if (estimate == 0 || details_of(task).calls) return;
  largest_overrun_ = std::max(largest_overrun_, actual / estimate);
  longest_task_ = std::max(longest_task_, stretched(assignment.takes, actual / estimate));
  actual_flops_ += actual;
  estimated_flops_ += estimate;
}

/// If calls take longer than expected, as under a rate limit, tasks become overdue later.
void DeadlineModel::note_call_time(const JobTask& task, Duration elapsed) {
  const std::optional<TaskCalls>& calls = details_of(task).calls;
  if (!calls || calls->expected <= Duration()) return;
  actual_flops_ += static_cast<double>(task.flops) * seconds(elapsed) / seconds(calls->expected);
  estimated_flops_ += static_cast<double>(task.flops);
}

void DeadlineModel::forget_job(std::uint64_t job) {
  std::set<TaskName>& names = overdue_without_result_;
  names.erase(names.lower_bound({job, 0}), names.lower_bound({job + 1, 0}));
}

bool DeadlineModel::is_overdue_with_unknown_size(const HierarchyDelegate& order) const {
  return overdue_without_result_.contains(order.name) && !has_bounded_work(order.task);
}

Duration DeadlineModel::overdue_after(const TaskAssignment& assignment, Branch branch, Duration work,
                                      std::size_t overdue_copies, Duration least) const {
  Duration allowed = std::max(least, stretched(work, kTimesExpected * mean_overrun()));
  for (std::size_t copy = 0; copy < overdue_copies; copy++) allowed = stretched(allowed, kBackoffPerCopy);
  return allowed + data_allowance(assignment, branch);
}

/// A manager may have given the task to its slowest worker, behind the longest other one. If that worker keeps it too
/// long, the manager needs as much time again, on each level.
Duration DeadlineModel::offence_after(const TaskAssignment& assignment, Branch branch, Duration work,
                                      std::uint32_t levels, Duration least) const {
  const Duration most_work = std::max(stretched(work, largest_overrun_), stretched(longest_task_, branch.speed_ratio));
  return std::max(least, stretched(most_work, kTimesExpected * levels)) + data_allowance(assignment, branch);
}

DeadlineModel::SilenceLimits DeadlineModel::silence_limits(Branch branch, std::uint32_t levels, Duration least) const {
  const Duration allowed = std::max(least, stretched(longest_task_, branch.speed_ratio * kTimesExpected * levels));
  // Silence leads to a dismissal at once, so it gets the time of two offences. A worker's window limits its backlog.
  return {.losing_tasks = allowed, .keeping_tasks = stretched(allowed, 2 * largest_overrun_)};
}

/// Taking a loan back discards its work, so a task of unknown size gets much longer, and one with calls has no
/// deadline.
Duration DeadlineModel::loan_allowance(const HierarchyDelegate& order, std::uint64_t speed, std::uint32_t window,
                                       std::size_t workers, Duration least) const {
  constexpr double kTimesForUnknownSize = 16;
  if (details_of(order.task).calls) return kLongestDuration;
  const Duration work = std::max(longest_task_, work_time(order.task.flops, std::max<std::uint64_t>(speed, 1)));
  const double factor = kTimesExpected * largest_overrun_ * (has_bounded_work(order.task) ? 1 : kTimesForUnknownSize);
  const double transfers = kTimesExpected * window * static_cast<double>(workers);
  return std::max(least, stretched(work, factor)) +
         stretched(transfer_time(input_and_result_bytes(order), slowest_link_), transfers);
}

/// The time is tripled for a team, in which data cross several links.
Duration DeadlineModel::data_allowance(const TaskAssignment& assignment, Branch branch) const {
  const std::uint64_t concurrent_bytes = assigned_bytes_ - assignment.ended_bytes_at_start;
  return stretched(transfer_time(concurrent_bytes, slowest_link_), branch.is_team ? 3 : 1);
}

Duration DeadlineModel::transfer_allowance(std::uint64_t bytes) const {
  return stretched(transfer_time(bytes, slowest_link_), kTimesExpected);
}

}  // namespace conclave

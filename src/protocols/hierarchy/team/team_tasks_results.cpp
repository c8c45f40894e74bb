// How an assignment ends: with a result, with a recall, or with its job.
//
// After the first result, the holder of a speculative copy stops the task at once. With a task timeout it keeps the
// task until the job ends, so that a worker that only claims to work is still detected.

#include <algorithm>
#include <optional>

#include "core/assert.hpp"
#include "protocols/hierarchy/team/team_tasks.hpp"

namespace conclave {

bool TeamTasks::note_finished(AgentId agent, TaskName name) {
  const Subordinate* subordinate = subordinates_.find(agent);
  if (!subordinate || !subordinate->assignment(name)) return false;
  return !std::exchange(subordinates_.assignment(agent, name).finished, true);
}

bool TeamTasks::settle(const View& view, AgentId agent, const HierarchyResult& result, Outbox& out) {
  const Subordinate* subordinate = subordinates_.find(agent);
  if (!subordinate) return true;

  const std::optional<TaskAssignment> overdue = subordinates_.note_result(agent, result.name);
  if (overdue && result.completed) deadlines_.note_completed(*overdue, result.elapsed);
  if (result.completed) deadlines_.note_result(result.name, result.elapsed);
  sender_.note_result(agent, result);

  // Without an open assignment, the task was overdue, or assigned before a partition or by another manager.
  const TaskAssignment* given = subordinate->assignment(result.name);
  if (!given) {
    if (result.completed) withdraw(result.name);
    if (result.completed && in_charge_.erase(result.name) > 0) {
      doubled_.erase(result.name);
      call_off_copies(view, result.name, result.epoch, out);
    }
    return true;
  }

  if (result.completed) {
    deadlines_.note_completed(*given, result.elapsed);
    estimates_.learn(view.now, result.worker, *given->order, result.elapsed, true);
  }

  // Workers that wait for a provider look idle, so with model calls a queue is no evidence of favouritism. Neither
  // is a queue at the worker for which the task was planned.
  const auto last = finished_.find(result.worker);
  if (!deadlines_.has_seen_calls() && last != finished_.end() && given->since < last->second &&
      estimates_.workforce().cores(result.worker) == 1 && sender_.missing_bytes(*given->order, kNobody) <= kBulkBytes &&
      !is_restricted(*given->order) && result.worker != given->order->only)
    queued_[result.worker]++;
  finished_[result.worker] = view.now;

  if (take(view, agent, result.name, Subordinates::Ending::settled).redundant) return false;

  // After a failure, the other copy may still succeed.
  const bool has_copy = doubled_.erase(result.name) > 0;
  if (has_copy && !result.completed) return false;
  in_charge_.erase(result.name);
  if (has_copy) call_off_copies(view, result.name, result.epoch, out);
  return true;
}

/// Marks the remaining copies of a completed task as redundant, and recalls them if the rules allow it.
void TeamTasks::call_off_copies(const View& view, TaskName name, Epoch epoch, Outbox& out) {
  for (const auto& [agent, subordinate] : subordinates_.all()) {
    if (!subordinate.assignment(name)) continue;
    TaskAssignment& late = subordinates_.assignment(agent, name);
    deadlines_.note_actual_work(late);

    // This copy has not finished, so its time so far can only show that the worker is slower than estimated.
    const bool works = !subordinate.is_team() && late.is_delivered() && !late.finished;
    const bool underestimated = late.order->task.actual_flops > late.order->task.flops;
    const bool overtaken = priority_of(*late.order) < highest_priority_;
    if (works && late.due < view.now && !underestimated && !overtaken)
      estimates_.learn(view.now, agent, *late.order, late.takes + (view.now - late.due), false);

    late.redundant = true;
    if (!rules_.recalls) continue;
    take(view, agent, name, Subordinates::Ending::dropped);
    out.send(agent, share(HierarchyRecall{.epoch = epoch, .names = {name}}));
  }
}

TaskAssignment TeamTasks::take(const View& view, AgentId agent, TaskName name, Subordinates::Ending ending) {
  CONCLAVE_ASSERT(given_ > 0);
  TaskAssignment ended = subordinates_.unassign(agent, name, ending);
  given_--;

  if (ending == Subordinates::Ending::overdue) deadlines_.note_overdue(ended);
  deadlines_.note_ended(ended);
  estimates_.release(view.now, ended);
  sender_.note_assignment_ended(agent, name);
  return ended;
}

void TeamTasks::wait_again(const TaskAssignment& ended) {
  if (ended.redundant) return;
  CONCLAVE_ASSERT(in_charge_.contains(ended.order->name));
  if (doubled_.erase(ended.order->name) == 0) queue_.add(ended.order);
}

void TeamTasks::recall(const View& view, TaskName name, Outbox& out, Epoch epoch) {
  withdraw(name);
  for (const auto& [agent, subordinate] : subordinates_.all()) {
    const TaskAssignment* given = subordinate.assignment(name);
    const bool is_inherited = std::ranges::count(subordinate.history.inherited, name) > 0;
    if (is_inherited) subordinates_.drop_inherited(agent, name);
    // A redundant copy stays assigned, so that its deadline still applies.
    if (given ? given->redundant : !is_inherited) continue;

    HierarchyRecall recall{.epoch = given ? given->order->epoch : epoch, .names = {name}};
    subordinates_.note_recall(view.now, agent, recall.names);
    if (given) take(view, agent, name, Subordinates::Ending::dropped);
    out.send(agent, share(std::move(recall)));
  }

  in_charge_.erase(name);
  doubled_.erase(name);
}

void TeamTasks::recall_job(const View& view, std::uint64_t job, Epoch epoch, Outbox& out) {
  for (const auto& [agent, subordinate] : subordinates_.all()) {
    HierarchyRecall recall;
    recall.epoch = epoch;
    for (const TaskAssignments* tasks : {&subordinate.record.given.tasks(), &subordinate.record.overdue})
      for (auto each = tasks->lower_bound({job, 0}); each != tasks->end() && each->first.job == job; ++each)
        recall.names.push_back(each->first);
    if (recall.names.empty()) continue;

    subordinates_.note_recall(view.now, agent, recall.names);
    subordinates_.drop_overdue(agent, recall.names);
    out.send(agent, share(std::move(recall)));
  }
  forget(view, job);
}

void TeamTasks::forget(const View& view, std::uint64_t job) {
  in_charge_.erase(in_charge_.lower_bound({job, 0}), in_charge_.lower_bound({job + 1, 0}));
  doubled_.erase(doubled_.lower_bound({job, 0}), doubled_.lower_bound({job + 1, 0}));
  std::erase_if(kept_from_electors_, [job](TaskName name) { return name.job == job; });
  deadlines_.forget_job(job);
  sender_.forget_job(job);
  queue_.remove_job(job);

  for (const auto& [agent, subordinate] : subordinates_.all()) {
    if (!subordinates_.has_assignment_of(job)) return;
    const TaskAssignments& given = subordinate.record.given.tasks();
    for (auto next = given.lower_bound({job, 0}); next != given.end() && next->first.job == job;)
      take(view, agent, (next++)->first, Subordinates::Ending::dropped);
  }
}

void TeamTasks::note_open_calls(Time now, const Subordinate& subordinate) {
  if (!deadlines_.has_seen_calls()) return;
  const auto has_calls = [](const auto& each) { return details_of(each.second.order->task).calls.has_value(); };
  if (std::ranges::any_of(subordinate.record.given, has_calls) ||
      std::ranges::any_of(subordinate.record.overdue, has_calls))
    deadlines_.note_open_calls(now);
}

}  // namespace conclave

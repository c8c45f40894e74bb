// How an assignment ends: with a result, a recall or a failure.
//
// After the first result, the holder of a speculative copy stops the task at once. With a task timeout it keeps the
// task until the job ends, so that a worker that only claims to work is still detected.

#include <algorithm>

#include "core/assert.hpp"
#include "protocols/hierarchy/team/branch_silence.hpp"
#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

namespace {

/// One or two heartbeats may list a finished task because they crossed its result.
constexpr std::uint32_t kBeatsUntilRecall = 3;

}  // namespace

bool Team::note_finished(AgentId agent, TaskName name) {
  const auto report = reports_.find(agent);
  if (report == reports_.end()) return false;
  const auto given = report->second.given.find(name);
  return given != report->second.given.end() && !std::exchange(given->second.finished, true);
}

bool Team::settle(const View& view, AgentId agent, const HierarchyResult& result, Outbox& out) {
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return true;
  Report& report = known->second;

  note_change(agent);
  if (!report.overdue.empty()) workforce_.unmark(index(agent));
  if (const auto late = report.overdue.extract(result.name); late && result.completed)
    deadlines_.note_completed(late.mapped(), result.elapsed);
  if (result.completed) deadlines_.note_result(result.name, result.elapsed);
  std::erase(report.inherited, result.name);
  sender_.note_result(agent, result);

  const auto given = report.given.find(result.name);
  if (given == report.given.end()) {  // the task was assigned before a partition, or by another manager
    if (result.completed) withdraw(result.name);
    if (result.completed && held_.erase(result.name) > 0) {
      doubled_.erase(result.name);
      call_off_copies(view, result.name, result.epoch, out);
    }
    return true;
  }

  const bool over = given->second.redundant;
  if (result.completed) {
    deadlines_.note_completed(given->second, result.elapsed);
    learn(view.now, result.worker, *given->second.order, result.elapsed, true);
  }

  const auto last = finished_.find(result.worker);
  // Workers that wait for a provider look idle, so with model calls a queue is no evidence of favouritism.
  if (!deadlines_.has_seen_calls() && last != finished_.end() && given->second.since < last->second &&
      workforce_.cores(result.worker) == 1 && sender_.missing_bytes(*given->second.order, kNobody) <= kBulkBytes &&
      !is_restricted(*given->second.order))
    queued_[result.worker]++;
  finished_[result.worker] = view.now;
  report.newest_settled = std::max(report.newest_settled, given->second.since);

  take(view, report, given);
  if (over) return false;
  const bool another = doubled_.erase(result.name) > 0;
  if (another && !result.completed) return false;  // another copy may still succeed
  held_.erase(result.name);
  if (another) call_off_copies(view, result.name, result.epoch, out);
  return true;
}

/// Marks the remaining copies of a completed task as redundant, and recalls them if the rules allow it.
void Team::call_off_copies(const View& view, TaskName name, Epoch epoch, Outbox& out) {
  for (auto& [other, theirs] : reports_) {
    const auto same = theirs.given.find(name);
    if (same == theirs.given.end()) continue;
    const TaskAssignment& late = same->second;
    deadlines_.note_actual_work(late);

    const bool works = theirs.members == 1 && late.is_delivered() && !late.finished;
    // This copy has not finished, so its time so far can only show that the worker is slower than estimated.
    const bool underestimated = late.order->task.actual_flops > late.order->task.flops;
    const bool overtaken = priority_of(*late.order) < highest_priority_;
    if (works && late.due < view.now && !underestimated && !overtaken)
      learn(view.now, other, *late.order, late.takes + (view.now - late.due), false);

    same->second.redundant = true;
    if (!rules_.recalls) continue;
    take(view, theirs, same);
    HierarchyRecall recall;
    recall.epoch = epoch;
    recall.names = {name};
    out.send(other, share(std::move(recall)));
  }
}

void Team::recall(const View& view, TaskName name, Outbox& out, Epoch epoch) {
  withdraw(name);
  for (auto& [agent, report] : reports_) {
    const auto given = report.given.find(name);
    const bool inherited = std::erase(report.inherited, name) > 0;
    if (inherited) note_change(agent);
    // A redundant copy stays assigned, so that its deadline still applies.
    if (given == report.given.end() ? !inherited : given->second.redundant) continue;

    HierarchyRecall recall;
    recall.epoch = given == report.given.end() ? epoch : given->second.order->epoch;
    recall.names = {name};
    if (checks_silence_) silence_of(report)->note_recall(view.now);
    if (given != report.given.end()) take(view, report, given);
    if (!rules_.recalls) report.recalled.insert(name);
    out.send(agent, share(std::move(recall)));
  }

  held_.erase(name);
  doubled_.erase(name);
}

void Team::recall_job(const View& view, std::uint64_t job, Epoch epoch, Outbox& out) {
  for (auto& [agent, report] : reports_) {
    HierarchyRecall recall;
    recall.epoch = epoch;
    for (const TaskAssignments* tasks : {&report.given.tasks(), &std::as_const(report.overdue)})
      for (auto each = tasks->lower_bound({job, 0}); each != tasks->end() && each->first.job == job; ++each)
        recall.names.push_back(each->first);
    if (recall.names.empty()) continue;

    if (checks_silence_) silence_of(report)->note_recall(view.now);
    report.overdue.erase(report.overdue.lower_bound({job, 0}), report.overdue.lower_bound({job + 1, 0}));
    workforce_.unmark(index(agent));
    note_change(agent);
    if (!rules_.recalls) report.recalled.insert(recall.names.begin(), recall.names.end());
    out.send(agent, share(std::move(recall)));
  }
  forget(view, job);
}

void Team::recall_obsolete(AgentId agent, const std::function<bool(TaskName)>& obsolete, Epoch epoch, Outbox& out) {
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return;
  Report& report = known->second;

  const std::map<TaskName, std::uint32_t> before = std::exchange(report.obsolete, {});
  HierarchyRecall recall;
  recall.epoch = epoch;
  for (const TaskName name : report.inherited) {
    if (report.given.contains(name) || report.overdue.contains(name) || !obsolete(name)) continue;
    const auto listed = before.find(name);
    const std::uint32_t beats = listed == before.end() ? 1 : listed->second + 1;
    if (beats < kBeatsUntilRecall) {
      report.obsolete[name] = beats;
    } else {
      recall.names.push_back(name);
    }
  }

  if (!rules_.recalls) report.recalled.insert(recall.names.begin(), recall.names.end());
  if (!recall.names.empty()) out.send(agent, share(std::move(recall)));
}

TaskAssignments::iterator Team::take(const View& view, Report& report, TaskAssignments::iterator given) {
  CONCLAVE_ASSERT(given_ >= report.given.size());  // the total counts the tasks of every subordinate
  const TaskAssignment& ended = given->second;
  workforce_.unmark(index(report.agent));
  note_change(report.agent);
  given_--;
  deadlines_.note_ended(ended);
  loads_.release(workforce_, view.now, {ended.worker, ended.takes, ended.due, ended.slots, ended.memory()});
  sender_.note_assignment_ended(report.agent, given->first);
  if (report.given.size() == 1) report.returned.clear();
  return report.given.remove(given);
}

void Team::wait_again(const TaskAssignment& given) {
  if (!given.redundant && doubled_.erase(given.order->name) == 0) queue_.add(given.order);
}

/// Corrects a worker's estimated speed from the time `taken` on a task, which it may not have finished. Some copy has a
/// result by now, so the task's actual work is used: a wrong estimate of the task says nothing about the worker.
void Team::learn(Time now, AgentId worker, const HierarchyDelegate& order, Duration taken, bool is_measured) {
  // The time of a sold task is that of a contractor, from whom every other seller can buy too.
  if (!rules_.restores_speeds) return;

  const TaskDetails& details = details_of(order.task);
  if (order.kind != OrderKind::by_role || !workforce_.has(worker) || !details.follows_speed()) return;
  const std::uint64_t speed = workforce_.kind(worker).speed_at(order.task.kind);
  const Duration expected = work_time(order.task.actual_flops, speed) / std::max(1u, details.cores);
  speeds_.note_task(workforce_, now, worker, {expected, taken, is_measured});
}

}  // namespace conclave

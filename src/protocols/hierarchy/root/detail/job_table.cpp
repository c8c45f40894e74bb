#include "protocols/hierarchy/root/detail/job_table.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "protocols/hierarchy/root/expected_tasks.hpp"

namespace conclave {

bool JobTable::offer(AgentId owner, const HierarchyJobPtr& job) {
  CONCLAVE_ASSERT(!reports_.contains(job->job));
  latest_ = job;
  if (!open_.try_emplace(job->job, Entry{owner, job, offers_++}).second) return false;

  waiting_.insert(job->job);
  waiting_arrivals_.insert(offers_ - 1);
  demands_.add(*job);
  return true;
}

void JobTable::erase(std::uint64_t job) {
  const auto entry = open_.extract(job);
  if (entry.empty()) return;

  waiting_.erase(job);
  waiting_arrivals_.erase(entry.mapped().arrival);
  demands_.remove(*entry.mapped().job);
}

TaskLedger& JobTable::begin(std::uint64_t job, Time now, std::vector<Duration> urgencies) {
  Entry& entry = open_.at(job);
  CONCLAVE_ASSERT(!entry.ledger && entry.failures.empty());
  waiting_.erase(job);
  waiting_arrivals_.erase(entry.arrival);
  return entry.ledger.emplace(entry.owner, entry.job, now, std::move(urgencies));
}

void JobTable::close(const ReportPtr& report) {
  erase(report->job);
  reports_[report->job] = report;
  CONCLAVE_ASSERT(waiting_.size() <= open_.size() && waiting_.size() == waiting_arrivals_.size());
}

void JobTable::drop(std::uint64_t job) {
  CONCLAVE_ASSERT(!open_.at(job).ledger);
  erase(job);
}

void JobTable::forget_progress() {
  for (auto& [id, entry] : open_) {
    entry = {.owner = entry.owner, .job = entry.job, .arrival = entry.arrival, .is_analysed = entry.is_analysed};
    waiting_.insert(id);
    waiting_arrivals_.insert(entry.arrival);
  }
}

void JobTable::keep_early_result(const HierarchyResult& result) {
  const auto entry = open_.find(result.name.job);
  if (entry != open_.end() && !entry->second.ledger && result.completed)
    entry->second.early_results.try_emplace(result.name.task, result);
}

std::map<std::uint32_t, HierarchyResult> JobTable::take_early_results(std::uint64_t job) {
  CONCLAVE_ASSERT(ledger(job) != nullptr);
  return std::exchange(open_.at(job).early_results, {});
}

std::uint32_t JobTable::count_failure(TaskName name) {
  CONCLAVE_ASSERT(ledger(name.job) != nullptr);
  return open_.at(name.job).failures[name.task]++;
}

bool JobTable::mark_analysed(std::uint64_t job) {
  return !std::exchange(open_.at(job).is_analysed, true);
}

std::vector<const JobTable::Entry*> JobTable::waiting() const {
  std::vector<const Entry*> all;
  for (const std::uint64_t job : waiting_) all.push_back(&open_.at(job));
  return all;
}

std::vector<const TaskLedger*> JobTable::ledgers() const {
  std::vector<const TaskLedger*> all;
  all.reserve(begun());
  for (const auto& [id, entry] : open_)
    if (entry.ledger) all.push_back(&*entry.ledger);
  CONCLAVE_ASSERT(all.size() == begun());
  return all;
}

TaskLedger* JobTable::ledger(std::uint64_t job) {
  const auto entry = open_.find(job);
  return entry != open_.end() && entry->second.ledger ? &*entry->second.ledger : nullptr;
}

const TaskLedger* JobTable::ledger(std::uint64_t job) const {
  const auto entry = open_.find(job);
  return entry != open_.end() && entry->second.ledger ? &*entry->second.ledger : nullptr;
}

const HierarchyReport* JobTable::report(std::uint64_t job) const {
  const auto known = reports_.find(job);
  return known == reports_.end() ? nullptr : known->second.get();
}

const HierarchyJob& JobTable::first_or_latest() const {
  CONCLAVE_ASSERT(has_had_offer());
  return open_.empty() ? *latest_ : *open_.begin()->second.job;
}

/// Whether a task may still be executed. A result that stays at its worker can be lost, and is then computed again.
bool JobTable::needs_role(const Entry& entry, std::uint32_t task) const {
  if (!entry.ledger || !entry.ledger->settled(task)) return true;
  return travels_directly(entry.ledger->job().tasks[task].bytes, direct_data_) &&
         !entry.ledger->successors_of(task).empty();
}

std::uint32_t JobTable::needed_kinds(std::size_t roles) const {
  // The search ends when it has found all kinds that the jobs have, so it does not pass through a backlog.
  const std::uint32_t offered = demands_.kinds(roles);
  std::uint32_t kinds = 0;
  for (const auto& [id, entry] : open_) {
    if (kinds == offered) break;
    std::uint32_t number = 0;
    for (const auto* tasks : {&entry.job->tasks, &entry.job->later})
      for (const JobTask& task : *tasks)
        if (needs_role(entry, number++) && task.kind < roles) kinds |= 1u << task.kind;
  }
  return kinds;
}

std::vector<JobTask> JobTable::remaining_tasks() const {
  if (!latest_) return {JobTask{.kind = kNoSkill}};
  std::vector<JobTask> all;
  for (const auto& [id, entry] : open_) append_remaining(entry, {}, all);
  return all.empty() ? ExpectedJob(*latest_).job.tasks : all;
}

void JobTable::append_remaining(const Entry& entry, const TaskProgress& progress, std::vector<JobTask>& tasks) const {
  const HierarchyJob& job = *entry.job;
  const auto is_remaining = [&](std::uint32_t number) { return needs_role(entry, number); };
  std::size_t position = tasks.size();
  for (const std::uint32_t number : append_expected_tasks(job, ledger(job.job), is_remaining, tasks)) {
    JobTask& task = tasks[position++];
    if (entry.ledger && entry.ledger->settled(number)) task.flops = 0;
    if (const auto given = progress.find({job.job, number}); given != progress.end())
      task.flops = static_cast<std::uint64_t>(static_cast<double>(task.flops) * given->second.share_left);
  }
}

std::uint64_t JobTable::result_bytes(const TaskLedger& ledger, std::uint32_t task) const {
  const std::vector<JobTask>& tasks = ledger.job().tasks;
  if (!travels_directly(tasks[task].bytes, direct_data_) || ledger.successors_of(task).empty())
    return tasks[task].bytes;

  std::uint64_t forwarded = 0;
  for (const std::uint32_t later : ledger.successors_of(task))
    for (std::size_t i = 0; i < tasks[later].takes.size(); i++)
      if (tasks[later].after[i] == task && tasks[later].takes[i] <= kBulkBytes)
        forwarded = std::max(forwarded, tasks[later].takes[i]);
  return forwarded;
}

}  // namespace conclave

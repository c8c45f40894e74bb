#include "protocols/hierarchy/root/timetable.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace conclave {

namespace {

/// The numbers of the first `count` tasks, stably sorted.
template <class Before>
std::vector<std::uint32_t> sorted_tasks(std::size_t count, const Before& before) {
  std::vector<std::uint32_t> tasks(count);
  std::iota(tasks.begin(), tasks.end(), 0);
  std::stable_sort(tasks.begin(), tasks.end(), before);
  return tasks;
}

std::vector<std::uint32_t> tasks_by_start(const JobSchedule& schedule) {
  const std::vector<Duration>& starts = schedule.starts;
  return sorted_tasks(starts.size(), [&](std::uint32_t a, std::uint32_t b) { return starts[a] < starts[b]; });
}

}  // namespace

std::vector<std::uint32_t> worker_order(const JobSchedule& schedule, const std::vector<JobTask>& tasks) {
  std::vector<std::uint32_t> follows(schedule.starts.size(), kNoTask);
  std::map<std::pair<AgentId, std::uint32_t>, std::uint32_t> latest;  // by worker and priority
  for (const std::uint32_t task : tasks_by_start(schedule)) {
    if (schedule.workers[task] == kNobody) continue;
    const auto place = latest.try_emplace({schedule.workers[task], details_of(tasks[task]).priority}, kNoTask).first;
    follows[task] = std::exchange(place->second, task);
  }
  return follows;
}

void raise_to_order(JobSchedule& schedule, const std::vector<JobTask>& tasks) {
  const std::vector<std::uint32_t> follows = worker_order(schedule, tasks), order = tasks_by_start(schedule);
  std::vector<std::uint64_t>& priorities = schedule.priorities;
  for (auto task = order.rbegin(); task != order.rend(); ++task)
    if (const std::uint32_t before = follows[*task]; before != kNoTask)
      priorities[before] = std::max(priorities[before], priorities[*task] + 1);
}

void Timetable::add(const TaskLedger& ledger, bool has_priorities, std::uint64_t arrival, std::uint64_t first_arrival) {
  if (jobs_.empty()) {
    served_ = 0;
    owner_turns_.clear();
  }
  for (auto id = scheduled_.begin(); id != scheduled_.end();) {
    Job& other = jobs_.at(*id);
    if (other.optional) drop_schedule(other);
    id = other.workers.empty() && other.freed.empty() ? scheduled_.erase(id) : std::next(id);
  }

  Job& job = jobs_[ledger.job().job];
  if (order_ || has_priorities) job.stated_order = StatedOrder::of_jobs;
  switch (order(has_priorities)) {
    case JobOrder::arrival: job.turns = arrival_turns(ledger, arrival, first_arrival); break;
    case JobOrder::fair_share: job.turns = fair_turns(ledger); break;
    case JobOrder::rank: job.turns = {0}; break;
  }
}

std::vector<std::uint64_t> Timetable::arrival_turns(const TaskLedger& ledger, std::uint64_t arrival,
                                                    std::uint64_t first_arrival) {
  std::vector<std::uint64_t> turns;
  for (const JobTask& task : ledger.job().tasks) {
    PriorityClass& same = classes_.try_emplace(details_of(task).priority, PriorityClass{first_arrival}).first->second;
    same.jobs.insert(ledger.job().job);
    turns.push_back(arrival - same.first_arrival);
  }
  return turns;
}

void Timetable::forget(std::uint64_t job) {
  jobs_.erase(job);
  scheduled_.erase(job);
  for (auto each = classes_.begin(); each != classes_.end();) {
    each->second.jobs.erase(job);
    each = each->second.jobs.empty() ? classes_.erase(each) : std::next(each);
  }
}

/// A turn counts thousands of operations, divided by the owner's weight. A created task has its creator's turn, because
/// its work is not known in advance.
std::vector<std::uint64_t> Timetable::fair_turns(const TaskLedger& ledger) {
  const std::vector<JobTask>& tasks = ledger.job().tasks;
  const std::size_t written = ledger.offered()->tasks.size();
  const auto more_urgent = [&](std::uint32_t a, std::uint32_t b) {
    return ledger.urgency_of(a) > ledger.urgency_of(b);
  };
  std::vector<std::uint64_t> turns(tasks.size());

  const std::uint64_t weight = std::max<std::uint64_t>(ledger.offered()->weight.value_or(Factor::kOne), 1);
  std::uint64_t& next = owner_turns_[ledger.owner()];
  next = std::max(next, served_);
  __extension__ using Wide = unsigned __int128;
  for (const std::uint32_t task : sorted_tasks(written, more_urgent)) {
    const Wide later = next + Wide{tasks[task].flops / 1000} * Factor::kOne / weight + 1;
    turns[task] = std::exchange(next, static_cast<std::uint64_t>(std::min<Wide>(later, UINT64_MAX)));
  }

  for (std::size_t task = written; task < tasks.size(); task++)
    if (const std::uint32_t creator = details_of(tasks[task]).creator; creator < task) turns[task] = turns[creator];
  return turns;
}

void Timetable::fix(std::uint64_t id, JobSchedule schedule, std::vector<std::uint32_t> follows) {
  Job& job = jobs_.at(id);
  scheduled_.insert(id);
  job.workers = std::move(schedule.workers);
  job.optional = schedule.only_if_faster;
  job.follows = std::move(follows);
  job.passed.assign(job.follows.size(), false);
  job.followers.assign(job.follows.size(), kNoTask);
  for (std::uint32_t task = 0; task < job.follows.size(); task++)
    if (job.follows[task] != kNoTask) job.followers[job.follows[task]] = task;
}

void Timetable::drop_schedule(Job& job) {
  job.freed.insert(job.freed.end(), job.held.begin(), job.held.end());
  job = {.turns = std::move(job.turns), .freed = std::move(job.freed), .stated_order = job.stated_order};
}

void Timetable::drop_schedules() {
  for (auto& [id, job] : jobs_) drop_schedule(job);
}

std::uint64_t Timetable::turn(TaskName name) const {
  const std::vector<std::uint64_t>& turns = jobs_.at(name.job).turns;
  return turns[turns.size() == 1 ? 0 : name.task];
}

AgentId Timetable::worker(TaskName name) const {
  const std::vector<AgentId>& workers = jobs_.at(name.job).workers;
  return name.task < workers.size() ? workers[name.task] : kNobody;
}

std::uint32_t Timetable::follows(TaskName name) const {
  const std::vector<std::uint32_t>& follows = jobs_.at(name.job).follows;
  return name.task < follows.size() ? follows[name.task] : kNoTask;
}

void Timetable::note_settled(TaskName name) {
  served_ = std::max(served_, turn(name));
  pass(jobs_.at(name.job), name.task);
}

void Timetable::pass(Job& job, std::uint32_t task) {
  if (task >= job.passed.size()) return;
  job.passed[task] = true;
  if (job.held.erase(job.followers[task]) > 0) job.freed.push_back(job.followers[task]);
}

std::vector<std::uint32_t> Timetable::take_ready(TaskLedger& ledger) {
  Job& job = jobs_.at(ledger.job().job);
  for (const std::uint32_t task : ledger.take_ready()) {
    const bool behind = task < job.follows.size() && job.follows[task] != kNoTask && !job.passed[job.follows[task]];
    if (behind) {
      job.held.insert(task);
    } else {
      job.freed.push_back(task);
    }
  }

  std::vector<std::uint32_t> ready;
  while (!job.freed.empty())
    for (const std::uint32_t task : std::exchange(job.freed, {})) {
      pass(job, task);
      if (!ledger.settled(task)) ready.push_back(task);
    }
  return ready;
}

std::vector<std::uint64_t> Timetable::holding_back() const {
  std::vector<std::uint64_t> ids;
  for (const std::uint64_t id : scheduled_)
    if (const Job& job = jobs_.at(id); !job.held.empty() || !job.freed.empty()) ids.push_back(id);
  return ids;
}

}  // namespace conclave

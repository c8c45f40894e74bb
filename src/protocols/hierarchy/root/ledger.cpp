#include "protocols/hierarchy/root/ledger.hpp"

#include <algorithm>

#include "words/hierarchy/task_events.hpp"

namespace conclave {

namespace {

/// Why a task fails although it has been executed; empty if it succeeds or returns to its author.
std::string_view failure_after_execution(AttemptEnd end, bool has_sequel) {
  if (end == AttemptEnd::succeeded || has_sequel) return {};
  if (end == AttemptEnd::limit) return kCreationLimitReached;
  return end == AttemptEnd::rejected ? kRejectedEveryAttempt : kFailedEveryAttempt;
}

}  // namespace

TaskLedger::TaskLedger(AgentId owner, HierarchyJobPtr job, Time began, std::vector<Duration> urgency)
    : owner_(owner),
      offered_(job),
      job_(std::move(job)),
      began_(began),
      urgency_(std::move(urgency)),
      state_(job_->tasks.size(), State::open),
      open_(job_->tasks.size()),
      tasks_(job_->tasks.size()) {
  add_lineage();
  if (!offered_->later.empty()) {
    HierarchyJob whole;
    whole.job = offered_->job;
    whole.tasks = offered_->tasks;
    whole.tasks.insert(whole.tasks.end(), offered_->later.begin(), offered_->later.end());
    route_inputs(whole);
    job_ = share(std::move(whole));
  }
  state_.resize(job_->tasks.size(), State::uncreated);
  successors_.resize(job_->tasks.size());
  for (std::uint32_t task = 0; task < job_->tasks.size(); task++) {
    for (const std::uint32_t before : job_->tasks[task].after) successors_[before].push_back(task);
    if (exists(task) && missing_[task] == 0) ready_.push_back(task);
  }
}

/// A task waits for those of its predecessors that have the same creator. The others were closed before it existed, or
/// are its ancestors.
void TaskLedger::add_lineage() {
  const std::size_t written = offered_->tasks.size(), all = written + offered_->later.size();
  lineage_.resize(all), missing_.resize(all), urgency_.resize(all);
  for (std::uint32_t number = 0; number < all; number++) {
    const JobTask& task = number < written ? offered_->tasks[number] : offered_->later[number - written];
    Lineage& own = lineage_[number];
    own.first = number;
    if (number >= written) {
      own.creator = task.details->creator;
      if (task.details->previous != kNoTask) own.first = lineage_[task.details->previous].first;
      lineage_[own.creator].creates.push_back(number);
      lineage_[own.creator].unclosed++;
      urgency_[number] = urgency_[own.creator];
    }
    for (const std::uint32_t before : task.after) {
      if (lineage_[before].creator != own.creator) continue;
      lineage_[before].waiting.push_back(number);
      missing_[number]++;
    }
  }
}

/// A review gets the result of the attempt that it judges, and any other task that of the last attempt.
void TaskLedger::route_inputs(HierarchyJob& whole) const {
  std::vector<std::uint32_t> last(lineage_.size());
  for (std::uint32_t task = 0; task < lineage_.size(); task++) last[lineage_[task].first] = task;
  for (std::uint32_t task = 0; task < lineage_.size(); task++)
    for (std::uint32_t& before : whole.tasks[task].after)
      if (before != lineage_[task].creator) before = last[lineage_[before].first];
}

std::vector<std::uint64_t> TaskLedger::input_bytes(std::uint32_t task) const {
  std::vector<std::uint64_t> bytes;
  for (std::size_t i = 0; i < job_->tasks[task].after.size(); i++) bytes.push_back(bytes_taken(job_->tasks, task, i));
  return bytes;
}

std::vector<std::uint32_t> TaskLedger::take_ready() {
  std::erase_if(ready_, [&](std::uint32_t task) { return settled(task); });
  return std::exchange(ready_, {});
}

std::vector<TaskLedger::Settled> TaskLedger::settle(std::uint32_t task, bool completed, std::uint64_t value,
                                                    std::string reason, AgentId worker) {
  std::vector<Settled> settled;
  if (task >= state_.size()) return settled;
  std::vector<Ending> next{{task, completed, value, std::move(reason), worker}};
  if (completed && !exists(task)) early_.try_emplace(task, next.back());
  while (!next.empty()) {
    Ending ending = std::move(next.back());
    next.pop_back();
    if (state_[ending.task] != State::open) continue;
    Lineage& own = lineage_[ending.task];
    const std::string_view failure =
        failure_after_execution(details_of(job_->tasks[ending.task]).end, !own.creates.empty());
    if (ending.completed && !failure.empty()) ending.completed = false, ending.reason = failure;
    state_[ending.task] = ending.completed ? State::completed : State::failed;
    open_--;
    settled.push_back({ending.task, ending.completed, std::move(ending.reason)});
    if (ending.completed) sum_ += ending.value, own.worker = ending.worker;
    ending.completed ? complete(settled.back(), next) : fail(ending.task, next);
  }
  return settled;
}

void TaskLedger::complete(Settled& settled, std::vector<Ending>& next) {
  settled.created = lineage_[settled.task].creates;
  for (const std::uint32_t created : settled.created) {
    state_[created] = State::open;
    open_++;
    tasks_ += lineage_[created].first == created;
    if (missing_[created] == 0) ready_.push_back(created);
    if (auto early = early_.extract(created)) next.push_back(std::move(early.mapped()));
  }
  for (std::uint32_t task = settled.task; task != kNoTask && --lineage_[task].unclosed == 0;
       task = lineage_[task].creator)
    for (const std::uint32_t later : lineage_[task].waiting)
      if (--missing_[later] == 0 && state_[later] == State::open) ready_.push_back(later);
}

/// What the task would have created never exists.
void TaskLedger::fail(std::uint32_t task, std::vector<Ending>& next) {
  failed_.insert(task);
  for (; task != kNoTask && !std::exchange(lineage_[task].broken, true); task = lineage_[task].creator) {
    const std::vector<std::uint32_t>& waiting = lineage_[task].waiting;
    for (auto later = waiting.rbegin(); later != waiting.rend(); ++later)
      next.push_back({*later, false, 0, "what it needs has failed", kNobody});
  }
}

double TaskLedger::critical_path(const std::vector<double>& times) const {
  TaskLedger replay(owner_, offered_, began_, {});
  std::set<std::pair<double, std::uint32_t>> running;
  for (double now = 0;;) {
    for (const std::uint32_t task : replay.take_ready()) running.emplace(now + times[task], task);
    if (running.empty()) return now;
    const auto [end, task] = running.extract(running.begin()).value();
    replay.settle(task, state_[task] == State::completed, 0, {});
    now = end;
  }
}

}  // namespace conclave

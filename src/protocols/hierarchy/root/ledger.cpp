#include "protocols/hierarchy/root/ledger.hpp"

#include <algorithm>

#include "words/hierarchy/task_events.hpp"

namespace conclave {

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
    grown_ = std::make_shared<HierarchyJob>();
    grown_->job = offered_->job;
    grown_->tasks = offered_->tasks;
    grown_->tasks.insert(grown_->tasks.end(), offered_->later.begin(), offered_->later.end());
    route_inputs(*grown_);
    job_ = grown_;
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

std::uint64_t TaskLedger::output_tokens(std::uint32_t task) const {
  return lineage_[task].calls ? std::min(lineage_[task].calls->output_tokens, kCallTokensMax) : 0;
}

TaskCalls TaskLedger::calls_of(std::uint32_t task) const {
  TaskCalls calls = *details(task).calls;
  calls.context_tokens = lineage_[task].feedback_tokens;
  for (const std::uint32_t before : job_->tasks[task].after) calls.context_tokens += output_tokens(before);
  if (is_review(task))
    if (const auto& judged = lineage_[lineage_[task].creator].calls) calls.reviewed = judged->answer;
  return calls;
}

CallsReport TaskLedger::calls_report() const {
  CallsReport report{{}, answers_, first_failure_};
  std::ranges::sort(report.answers);
  for (std::uint32_t task = 0; task < state_.size(); task++)
    if (state_[task] == State::skipped) report.skipped.push_back(task);
  return report;
}

std::vector<std::uint32_t> TaskLedger::take_ready() {
  std::erase_if(ready_, [&](std::uint32_t task) { return settled(task); });
  return std::exchange(ready_, {});
}

std::vector<TaskLedger::Settled> TaskLedger::settle(std::uint32_t task, bool completed, std::uint64_t value,
                                                    std::string reason, AgentId worker,
                                                    const std::optional<CallsResult>& calls) {
  std::vector<Settled> settled;
  if (task >= state_.size()) return settled;
  std::vector<Ending> next{{task, completed, value, std::move(reason), worker}};
  if (completed && details(task).calls) next.back().calls = calls;
  if (completed && !exists(task)) early_.try_emplace(task, next.back());
  while (!next.empty()) {
    Ending ending = std::move(next.back());
    next.pop_back();
    if (state_[ending.task] != State::open) continue;
    Lineage& own = lineage_[ending.task];
    own.calls = ending.calls;
    const std::string_view failure = failure_after_execution(ending.task);
    if (ending.completed && !failure.empty()) ending.completed = false, ending.reason = failure;
    state_[ending.task] = ending.completed ? State::completed : State::failed;
    open_--;
    if (!ending.completed && first_failure_.empty()) first_failure_ = ending.reason;
    settled.push_back({ending.task, ending.completed, std::move(ending.reason)});
    if (ending.completed) sum_ += ending.value, own.worker = ending.worker;
    ending.completed ? complete(settled.back(), next) : fail(ending.task, next);
  }
  return settled;
}

std::uint32_t TaskLedger::sequel(std::uint32_t task) const {
  const std::vector<std::uint32_t>& creates = lineage_[task].creates;
  return creates.empty() || details(creates[0]).origin == TaskOrigin::created ? kNoTask : creates[0];
}

std::uint32_t TaskLedger::next_attempt(std::uint32_t task) const {
  const std::uint32_t next = sequel(task);
  return next != kNoTask && is_review(next) ? sequel(next) : next;
}

/// Why a task fails although it has been executed; empty if it succeeds or gets another attempt.
std::string_view TaskLedger::failure_after_execution(std::uint32_t task) const {
  const std::optional<CallsResult>& calls = lineage_[task].calls;
  const AttemptEnd end = details(task).end_with(calls);
  if (end == AttemptEnd::limit) return kCreationLimitReached;
  if (end == AttemptEnd::budget) return kBudgetExhausted;
  if (end == AttemptEnd::succeeded || next_attempt(task) != kNoTask) return {};
  if (end == AttemptEnd::rejected) return kRejectedEveryAttempt;
  return calls && calls->end == AttemptEnd::failed ? kCallsFailedEveryAttempt : kFailedEveryAttempt;
}

/// Returns the tasks that a completed task creates, and skips the part of the script before them.
std::vector<std::uint32_t> TaskLedger::follow_script(std::uint32_t task) {
  const std::uint32_t next = sequel(task);
  if (details(task).end_with(lineage_[task].calls) != AttemptEnd::succeeded) {
    const std::uint32_t attempt = next_attempt(task);
    if (next != attempt) skip(next);
    retry(attempt, task);
    return {attempt};
  }
  if (next != kNoTask && is_review(next)) {
    renumber_review(next);
    return {next};
  }
  const std::uint32_t accepted = is_review(task) ? lineage_[task].creator : task;
  std::uint32_t last = task, last_attempt = accepted;
  while (sequel(last) != kNoTask) {
    skip(last = sequel(last));
    if (!is_review(last)) last_attempt = last;
  }
  accept(accepted, task, last_attempt);
  return lineage_[last].creates;
}

/// `cause` is the attempt that has failed, or the review that has failed or rejected it.
void TaskLedger::retry(std::uint32_t attempt, std::uint32_t cause) {
  const bool rejected = details(cause).end_with(lineage_[cause].calls) == AttemptEnd::rejected;
  TaskDetails& own = *grown_->tasks[attempt].details;
  own.origin = rejected ? TaskOrigin::rejected : TaskOrigin::failed;
  std::uint64_t& feedback = lineage_[attempt].feedback_tokens = lineage_[own.previous].feedback_tokens;
  if (rejected) feedback += output_tokens(own.previous) + (is_review(cause) ? output_tokens(cause) : 0);
}

/// Gives the attempt's result to the tasks for which the script has that of the `last` attempt.
void TaskLedger::accept(std::uint32_t attempt, std::uint32_t by, std::uint32_t last) {
  // After a change of root, the review may be that of another execution of the attempt. What it has judged counts.
  if (const auto& own = lineage_[attempt].calls)
    answers_.push_back({details(attempt).calls->key, lineage_[by].calls.value_or(*own).answer});
  if (attempt == last) return;
  for (const std::uint32_t later : std::exchange(successors_[last], {})) {
    if (state_[later] == State::skipped) continue;
    std::ranges::replace(grown_->tasks[later].after, last, attempt);
    successors_[attempt].push_back(later);
  }
}

/// The reviews of failed attempts have been skipped, and do not count.
void TaskLedger::renumber_review(std::uint32_t review) {
  TaskDetails& own = *grown_->tasks[review].details;
  while (own.previous != kNoTask && state_[own.previous] == State::skipped)
    own.previous = details(own.previous).previous;
  own.attempt = own.previous == kNoTask ? 1 : details(own.previous).attempt + 1;
  lineage_[review].first = own.previous == kNoTask ? review : lineage_[own.previous].first;
}

void TaskLedger::skip(std::uint32_t task) {
  state_[task] = State::skipped;
  close(task);
}

/// The task itself no longer keeps its ancestors open.
void TaskLedger::close(std::uint32_t task) {
  for (; task != kNoTask && --lineage_[task].unclosed == 0; task = lineage_[task].creator)
    for (const std::uint32_t later : lineage_[task].waiting)
      if (--missing_[later] == 0 && state_[later] == State::open) ready_.push_back(later);
}

void TaskLedger::complete(Settled& settled, std::vector<Ending>& next) {
  settled.created = follow_script(settled.task);
  for (const std::uint32_t created : settled.created) {
    state_[created] = State::open;
    open_++;
    tasks_ += lineage_[created].first == created;
    if (missing_[created] == 0) ready_.push_back(created);
    if (auto early = early_.extract(created)) next.push_back(std::move(early.mapped()));
  }
  close(settled.task);
}

/// What the task would have created never exists.
void TaskLedger::fail(std::uint32_t task, std::vector<Ending>& next) {
  failed_.insert(task);
  for (; task != kNoTask && !std::exchange(lineage_[task].broken, true); task = lineage_[task].creator) {
    const std::vector<std::uint32_t>& waiting = lineage_[task].waiting;
    for (auto later = waiting.rbegin(); later != waiting.rend(); ++later)
      next.push_back({*later, false, 0, kPredecessorFailed, kNobody});
  }
}

double TaskLedger::critical_path(const std::vector<double>& times) const {
  TaskLedger replay(owner_, offered_, began_, {});
  std::set<std::pair<double, std::uint32_t>> running;
  for (double now = 0;;) {
    for (const std::uint32_t task : replay.take_ready()) running.emplace(now + times[task], task);
    if (running.empty()) return now;
    const auto [end, task] = running.extract(running.begin()).value();
    replay.settle(task, state_[task] == State::completed, 0, {}, kNobody, lineage_[task].calls);
    now = end;
  }
}

}  // namespace conclave

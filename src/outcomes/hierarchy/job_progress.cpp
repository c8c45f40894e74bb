#include "outcomes/hierarchy/job_progress.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/units.hpp"

namespace conclave {

void JobProgress::observe(const Event& event) {
  if (event.kind == EventKind::requested) {
    if (roster_.group_of(event.agent).protocol != "job_owner") return;
    const std::uint64_t job = std::uint64_t{index(event.agent)} << 32 | event.message;
    const Time offered = backlog_.schedule(event.agent).counts_from(event.message, event.time);
    jobs_.try_emplace(job, Job{.owner = event.agent, .offered = offered});
    taken_up_[event.agent]++;
  } else if (!faults_.observe(event)) {
    note_job_event(event);
    note_organisation_event(event);
  }
}

JobProgress::Task* JobProgress::find_task(std::uint64_t job, std::uint32_t task) {
  const auto known = jobs_.find(job);
  return known == jobs_.end() || task >= known->second.tasks.size() ? nullptr : &known->second.tasks[task];
}

void JobProgress::note_job_event(const Event& event) {
  const Record& record = *event.record;
  if (const auto* submitted = record.as<JobSubmitted>()) {
    Job& job = jobs_.try_emplace(submitted->job, Job{.owner = event.agent, .offered = event.time}).first->second;
    job.submitted = true;
    job.tasks.resize(submitted->tasks);
  } else if (const auto* started = record.as<TaskStarted>()) {
    if (Task* task = find_task(started->job, started->task)) task->started = true;
  } else if (const auto* settled = record.as<TaskSettled>()) {
    Task* task = find_task(settled->job, settled->task);
    if (!task || !roster_.truthful(event.agent)) return;
    if (!settled->completed && task->state != Task::State::failed) failures_[settled->reason]++;
    task->state = settled->completed ? Task::State::completed : Task::State::failed;
    last_result_ = event.time;
  } else if (const auto* predicted = record.as<PerformancePredicted>()) {
    const auto job = jobs_.find(predicted->job);
    if (job == jobs_.end()) return;
    if (!job->second.began && !job->second.finished) open_jobs_most_ = std::max(open_jobs_most_, ++open_jobs_);
    job->second.began = event.time, job->second.predicted = predicted->makespan;
  } else if (const auto* finished = record.as<JobFinished>()) {
    const auto job = jobs_.find(finished->job);
    if (job == jobs_.end() || job->second.finished) return;
    job->second.finished = true;
    if (job->second.began) open_jobs_--;
  } else if (const auto* accepted = record.as<JobAccepted>()) {
    const auto job = jobs_.find(accepted->job);
    if (job == jobs_.end() || job->second.accepted) return;
    job->second.accepted = event.time;
    job->second.failed = accepted->sound ? accepted->failed : job->second.tasks.size();
  }
}

void JobProgress::note_organisation_event(const Event& event) {
  const Record& record = *event.record;
  if (record.as<ProfileDeclared>() || record.as<PlaceLeft>()) {
    placed_[event.agent] = false;
  } else if (const auto* joined = record.as<MemberJoined>()) {
    placed_[event.agent] = designed_ = true;
    if (joined->manager == kNobody) root_ = event.agent, electing_since_.reset();
  } else if (const auto* suspected = record.as<Suspected>()) {
    suspicions_++;
    live_suspects_ += roster_.truthful(suspected->suspect) &&
                      !faults_.was_down(suspected->suspect, {event.time - suspected->silence, event.time});
  } else if (const auto* role = record.as<RoleUnassigned>()) {
    if (role->fallback == "report") vacancies_[role->role] = role->reason;
  } else if (record.as<ElectionCalled>()) {
    electing_since_ = electing_since_.value_or(event.time);
  } else if (record.as<LeaderElected>()) {
    electing_since_.reset();
  } else if (record.as<ResultLost>()) {
    results_lost_++;
  }
}

std::uint64_t JobProgress::unseen(AgentId id, Time end) const {
  if (!roster_.truthful(id) || roster_.group_of(id).protocol != "job_owner") return 0;
  const std::uint64_t offered = backlog_.schedule(id).before(end);
  const auto taken = taken_up_.find(id);
  return offered - std::min(offered, taken == taken_up_.end() ? 0 : taken->second);
}

WorkCount JobProgress::jobs(Time end) const {
  WorkCount count{.kind = "jobs", .offered = jobs_.size()};
  for (const AgentId id : AgentRange{agent(0), roster_.size()}) count.offered += unseen(id, end);
  for (const auto& [id, job] : jobs_)
    if (job.accepted) (job.failed > 0 ? count.failed : count.completed)++;
  return count;
}

WorkCount JobProgress::tasks() const {
  WorkCount count{.kind = "job_tasks"};
  for (const auto& [id, job] : jobs_) {
    count.offered += job.tasks.size();
    if (job.accepted) {
      count.failed += job.failed;
      count.completed += job.tasks.size() - std::min<std::uint64_t>(job.failed, job.tasks.size());
      continue;
    }
    for (const Task& task : job.tasks) {
      count.completed += task.state == Task::State::completed;
      count.failed += task.state == Task::State::failed;
    }
  }
  return count;
}

std::optional<Duration> JobProgress::latency(std::uint64_t job) const {
  const auto known = jobs_.find(job);
  if (known == jobs_.end()) return std::nullopt;
  const std::optional<Time>& accepted = known->second.accepted;
  return accepted ? std::optional(*accepted - known->second.offered) : std::nullopt;
}

std::vector<Duration> JobProgress::latencies() const {
  std::vector<Duration> all;
  for (const auto& [id, job] : jobs_)
    if (job.accepted) all.push_back(*job.accepted - job.offered);
  return all;
}

std::vector<std::string> JobProgress::causes(const RunEnd& end) const {
  std::vector<std::string> causes;
  if (jobs(end.at).offered == 0) return causes;
  explain_failures(causes);
  explain_open_jobs(end, causes);
  explain_organisation(end, causes);
  return causes;
}

void JobProgress::explain_failures(std::vector<std::string>& causes) const {
  for (const auto& [reason, tasks] : failures_) {
    if (reason == "nobody holds its role") {
      std::vector<std::string> roles;
      roles.reserve(vacancies_.size());
      for (const auto& [role, why] : vacancies_) roles.push_back(fmt::format("`{}`", role));
      causes.push_back(fmt::format("{} tasks failed because no member could take the role {} (`roles`, `fallback`)",
                                   tasks, fmt::join(roles, " or ")));
    } else if (reason == "given up by those in charge") {
      causes.push_back(fmt::format("{} tasks failed in every attempt (`retries`)", tasks));
    } else if (reason == "what it needs has failed") {
      causes.push_back(fmt::format("{} tasks failed because a predecessor had failed", tasks));
    } else {
      causes.push_back(fmt::format("{} tasks failed: {}", tasks, reason));
    }
  }
}

void JobProgress::explain_open_jobs(const RunEnd& end, std::vector<std::string>& causes) const {
  std::uint64_t owner_down = 0, unreported = 0, waiting = 0, running = 0, overdue = 0, started = 0, queued = 0;
  for (const AgentId id : AgentRange{agent(0), roster_.size()})
    (faults_.downtimes(id).empty() ? queued : owner_down) += unseen(id, end.at);
  for (const auto& [id, job] : jobs_) {
    if (job.accepted) continue;
    if (!job.submitted && faults_.downtimes(job.owner).empty()) {
      queued++;
    } else if (!job.submitted || faults_.down(job.owner, end.at) ||
               faults_.lost_state(job.owner, {job.offered, kNever})) {
      owner_down++;
    } else if (job.finished) {
      unreported++;
    } else if (!job.began) {
      waiting++;
    } else if (*job.began + job.predicted >= end.at) {
      running++;
    } else {
      for (const Task& task : job.tasks) {
        overdue += task.state == Task::State::open;
        started += task.state == Task::State::open && task.started;
      }
    }
  }
  const auto add = [&](std::uint64_t count, std::string_view text) {
    if (count > 0) causes.push_back(fmt::format("{} {}", count, text));
  };
  const auto add_jobs = [&](std::uint64_t count, std::string_view text) {
    add(count, fmt::format("{} {}", count == 1 ? "job" : "jobs", text));
  };
  add_jobs(owner_down, "stayed open because the owner was down or lost its state");
  add_jobs(queued, "still waited for a busy owner");
  add_jobs(unreported, "had ended, but the report had not reached the owner (`retry` of the owner)");
  add_jobs(waiting, "had not been started by any root (`electors`, `retry` of the owner)");
  add_jobs(running, "had a predicted end after the run (`stop_at`)");
  if (overdue > 0 && end.at - last_result_ > std::chrono::seconds(1))
    add(overdue, fmt::format("tasks were overdue, {} of them started, and no result had arrived since {} "
                             "(`enforce_deadlines`, `task_timeout`)",
                             started, rounded(last_result_ - kStartOfRun)));
  if (open_jobs_most_ > 2)
    causes.push_back(fmt::format("up to {} jobs were open at once and shared the workers (`every` of the workload)",
                                 open_jobs_most_));
}

void JobProgress::explain_organisation(const RunEnd& end, std::vector<std::string>& causes) const {
  const bool rooted = root_ != kNobody && placed_.at(root_) && !faults_.down(root_, end.at);
  if (electing_since_ && !rooted)
    causes.push_back(fmt::format("no root has been elected since {} (`electors`, `election`, `answer_within`)",
                                 rounded(*electing_since_ - kStartOfRun)));
  if (live_suspects_ > 0)
    causes.push_back(fmt::format("{} of {} suspicions concerned members that were up (`timeout`, `heartbeat`)",
                                 live_suspects_, suspicions_));
  const auto outside = std::count_if(placed_.begin(), placed_.end(), [&](const auto& member) {
    return !member.second && faults_.live(member.first, end.at);
  });
  if (designed_ && outside > 0)
    causes.push_back(fmt::format("{} of {} members were up but had no place at the end", outside, placed_.size()));
  if (results_lost_ > 0)
    causes.push_back(fmt::format("{} results were lost with their workers and computed again (`data`)", results_lost_));
}

}  // namespace conclave

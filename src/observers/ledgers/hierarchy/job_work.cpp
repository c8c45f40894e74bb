#include "observers/ledgers/hierarchy/job_work.hpp"

#include <string>

#include "words/hierarchy/events.hpp"
#include "words/hierarchy/stop_events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {

void follow_job_executions(const Event& event, RunningExecutions& executions) {
  if (event.kind != EventKind::emitted) return;
  dispatch<TaskStarted, TaskResumed>(*event.record, [&](const auto& task) {
    executions.begin(event.agent, {task.job, task.task});
  });
  dispatch<TaskFinished, TaskPreempted, TaskStopped>(*event.record, [&](const auto& task) {
    executions.end(event.agent, {task.job, task.task});
  });
}

JobWork::JobWork(const RunFacts& facts)
    : roster_(facts.roster),
      owners_(facts.roster, kJobsWork),
      faults_(facts),
      offers_(facts, faults_),
      account_({.name = std::string(kJobsWork),
                .definition = "a job, started with its first task and ended when the owner has the report; "
                              "it has failed if one of its tasks has",
                .declared = declared_period(facts, kJobsWork)},
               faults_, [this](Time end, const WorkAccount::Visit& visit) { list_units(end, visit); }) {}

bool JobWork::reads_record(const RecordType& kind) const {
  return FaultTimeline::reads_record(kind) || UnfundedTasks::reads_record(kind) ||
         is_kind_among<JobSubmitted, TaskStarted, JobAccepted, JobStopped, PerformancePredicted>(kind) ||
         is_kind_among<TaskResumed, TaskFinished, TaskPreempted, TaskStopped>(kind);
}

void JobWork::observe(const Event& event) {
  if (faults_.observe(event)) executions_.apply_fault(event);
  if (owners_.contains(event.agent)) offers_.observe(event);
  if (event.kind != EventKind::emitted) return;
  unfunded_.observe(event);
  follow_job_executions(event, executions_);

  if (const auto* submitted = event.record->as<JobSubmitted>()) {
    const std::uint64_t request = submitted->job & UINT32_MAX;
    const bool requested = offers_.has(event.agent, request);
    if (requested) served_.add(event.agent, request);
    jobs_.try_emplace(submitted->job,
                      WorkUnit{.owner = event.agent,
                               .number = request,
                               .offered = requested ? offers_.offered(event.agent, request) : event.time,
                               .event = event});
  } else if (const auto* task = event.record->as<TaskStarted>()) {
    const auto known = jobs_.find(task->job);
    if (known != jobs_.end() && known->second.state == WorkState::open)
      known->second.started = std::min(known->second.started, event.time);
  } else if (const auto* predicted = event.record->as<PerformancePredicted>()) {
    const auto known = jobs_.find(predicted->job);
    if (known != jobs_.end() && known->second.predicted_latency == Duration::zero())
      known->second.predicted_latency = event.time - known->second.offered + predicted->makespan;
  } else if (const auto* accepted = event.record->as<JobAccepted>()) {
    const auto known = jobs_.find(accepted->job);
    if (known == jobs_.end() || known->second.state != WorkState::open) return;
    WorkUnit& job = known->second;
    job.end(event.time, accepted->sound && accepted->failed == 0);
    job.unfunded = unfunded_.has_request(job.owner, job.number);
  } else if (const auto* stopped = event.record->as<JobStopped>()) {
    const auto known = jobs_.find(stopped->job);
    if (known == jobs_.end() || known->second.state != WorkState::open) return;
    known->second.ended = event.time;
    known->second.state = stopped->reason == JobStopped::kExpired   ? WorkState::expired
                          : stopped->reason == JobStopped::kRefused ? WorkState::refused
                                                                    : WorkState::cancelled;
  }
}

std::set<std::uint64_t> JobWork::executing_jobs(Time end) const {
  std::set<std::uint64_t> jobs;
  for (const RunningExecutions::Task& task : executions_.advancing(faults_, end)) jobs.insert(task.owner);
  return jobs;
}

void JobWork::list_units(Time end, const WorkAccount::Visit& visit) const {
  const std::set<std::uint64_t> executing = executing_jobs(end);
  for (const auto& [id, unit] : jobs_) {
    if (unit.state == WorkState::open && executing.contains(id)) {
      WorkUnit running = unit;
      running.is_executing = true;
      visit(running);
    } else {
      visit(unit);
    }
  }
  each_unsubmitted(end, visit);
}

void JobWork::each_unsubmitted(Time end, const WorkAccount::Visit& visit) const {
  for (const AgentId id : owners_.all()) offers_.each_unserved(id, served_, 1, end, visit);
}

}  // namespace conclave

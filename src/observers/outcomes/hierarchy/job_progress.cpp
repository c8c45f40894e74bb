#include "observers/outcomes/hierarchy/job_progress.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/groups/group_stack.hpp"
#include "core/params.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/ledgers/hierarchy/electorate.hpp"
#include "words/hierarchy/replayed_jobs.hpp"
#include "words/hierarchy/stop_events.hpp"

namespace conclave {

JobProgress::JobProgress(const RunFacts& facts)
    : roster_(facts.roster),
      estimate_(facts.estimate),
      connectivity_(connectivity_of(facts)),
      work_(facts),
      policies_(facts, timeline()),
      task_account_({.name = "job_tasks",
                     .definition = "a task of a job, counted once, started by its first execution and ended when a "
                                   "root settles it",
                     .declared = jobs().kind().declared},
                    timeline(), [this](Time end, const WorkAccount::Visit& visit) { list_tasks(end, visit); }) {}

bool JobProgress::reads_record(const RecordType& kind) const {
  return work_.reads_record(kind) || PolicyEffects::reads_record(kind) ||
         is_kind_among<JobSubmitted, TaskStarted, TaskSettled, TaskCreated, TaskUnplaceable>(kind) ||
         is_kind_among<PerformancePredicted, JobFinished, JobDue, JobStopped, JobAccepted>(kind) ||
         is_kind_among<ProfileDeclared, PlaceLeft, MemberJoined, Suspected, RoleUnassigned>(kind) ||
         is_kind_among<ElectionCalled, LeaderElected, ResultLost>(kind);
}

void JobProgress::observe(const Event& event) {
  work_.observe(event);
  if (event.kind != EventKind::emitted) return;
  policies_.observe(event);
  note_job_event(event);
  note_organisation_event(event);
}

void JobProgress::on_submitted(const JobSubmitted& submitted) {
  Job& known = jobs_[submitted.job];
  known.written = submitted.tasks;
  for (auto number = static_cast<std::uint32_t>(known.tasks.size()); number < submitted.tasks; number++)
    known.tasks.push_back({.number = number, .latest = number});
}

/// Another attempt opens its task again.
void JobProgress::on_created(const Event& event, const TaskCreated& created) {
  const auto known = jobs_.find(created.job);
  if (known == jobs_.end() || known->second.accepted || find_task(created.job, created.task)) return;

  Job& job = known->second;
  Task* task = find_task(created.job, created.first);
  if (!task) task = &job.tasks.emplace_back(Task{.number = created.task, .created = event.time});
  job.positions[created.task] = static_cast<std::size_t>(task - job.tasks.data());
  task->latest = created.task;
  task->state = WorkState::open;
  task->settled = kNever;
}

void JobProgress::on_settled(const Event& event, const TaskSettled& settled) {
  Task* task = find_task(settled.job, settled.task);
  if (!task || jobs_.at(settled.job).accepted) return;
  last_result_ = event.time;
  unplaceable_.erase({settled.job, settled.task});
  if (settled.task != task->latest) return;  // a new root goes through the earlier attempts again

  if (!settled.completed && task->state != WorkState::failed) failures_[settled.reason]++;
  const WorkState state = settled.completed ? WorkState::completed : WorkState::failed;
  if (std::exchange(task->state, state) != state) {
    task->settled = event.time;
    task->worker = settled.worker;
  }
}

/// The owner's report decides how many tasks have failed. It only counts them, so those that no honest root has settled
/// as completed are taken first.
void JobProgress::apply_report(Job& job, Time at) {
  std::vector<Task*> order;
  order.reserve(job.tasks.size());
  for (const WorkState state : {WorkState::failed, WorkState::open, WorkState::completed})
    for (Task& task : job.tasks)
      if (task.state == state) order.push_back(&task);

  for (std::size_t i = 0; i < order.size(); i++) {
    const WorkState state = i < job.failed ? WorkState::failed : WorkState::completed;
    if (std::exchange(order[i]->state, state) != state) order[i]->settled = at;
  }
}

/// The open tasks end as their job does.
void JobProgress::on_stopped(const Event& event, std::uint64_t id) {
  const auto known = jobs_.find(id);
  if (known == jobs_.end() || std::exchange(known->second.accepted, true)) return;
  if (!std::exchange(known->second.finished, true) && known->second.began) open_jobs_--;

  const auto began_in_turn = [](const Task& task) {
    return task.state == WorkState::open && task.started != kNever && !task.overtaken;
  };
  const std::vector<Task>& tasks = known->second.tasks;
  passed_over_ += work_->job(id).state == WorkState::expired && work_->job(id).offered < newest_completed_ &&
                  std::ranges::count(tasks, WorkState::open, &Task::state) > 0 &&
                  std::ranges::none_of(tasks, began_in_turn);

  for (Task& task : known->second.tasks) {
    if (task.state != WorkState::open) continue;
    task.state = work_->job(id).state;
    task.settled = event.time;
  }
  unplaceable_.erase(unplaceable_.lower_bound({id, 0}), unplaceable_.lower_bound({id + 1, 0}));
}

JobProgress::Deadlines JobProgress::deadlines(Time end, TimeWindow period) const {
  Deadlines all;
  for (const auto& [id, job] : jobs_) {
    if (!job.deadline) continue;
    const WorkUnit& unit = work_->job(id);
    const Time due = unit.offered + *job.deadline;
    if (unit.state == WorkState::open && due > end && !lost_by_owner(unit, timeline(), end)) continue;
    if (unit.state == WorkState::cancelled && unit.ended <= due) continue;

    all.jobs++;
    const bool is_late = unit.state == WorkState::expired || std::min(unit.ended, end) > due;
    all.late_beside_spares += is_late && job.began_after_withholding;
    if (unit.state != WorkState::completed || unit.ended > due) continue;
    all.met++;
    all.met_in_period += period.from <= unit.ended && unit.ended <= period.until;
  }

  // A job that was never submitted misses the deadline that it would have got, once it is lost or overdue.
  work_->each_unsubmitted(end, [&](const WorkUnit& unit) {
    const Group& owners = roster_.group_of(unit.owner);
    const Value* options = estimate_.options(owners.name, owners.protocol);
    const std::optional<Duration> within = option_in<Duration>(options, "deadline");
    if (within && (lost_by_owner(unit, timeline(), end) || (!unit.deferred && unit.offered + *within <= end)))
      all.jobs += unit.count;
  });
  return all;
}

void JobProgress::add_ends(OrderedJson& out, Time warm_up_end, Time end) const {
  const WorkCount count = jobs().count(end);
  out["job_ends"] = {{"offered", count.offered},     {"completed", count.completed}, {"failed", count.failed},
                     {"cancelled", count.cancelled}, {"expired", count.expired},     {"refused", count.refused},
                     {"open", count.open()}};

  const TimeWindow period = jobs().period(end, warm_up_end);
  const Deadlines due = deadlines(end, period);
  if (due.jobs == 0) return;
  OrderedJson& own = out["deadlines"] = {{"jobs", due.jobs},
                                         {"met", due.met},
                                         {"met_share", static_cast<double>(due.met) / static_cast<double>(due.jobs)}};
  const bool only_warm_up = warm_up_end > kStartOfRun && jobs().offer_period(end).until <= warm_up_end;
  if (period.until > period.from && !only_warm_up)
    own["met_per_s"] = static_cast<double>(due.met_in_period) / seconds(period.until - period.from);
}

std::string JobProgress::deadline_summary(Time end) const {
  const Deadlines due = deadlines(end);
  return due.jobs == 0 ? "" : fmt::format("{} of {} met", due.met, counted(due.jobs, "deadline"));
}

JobProgress::Task* JobProgress::find_task(std::uint64_t job, std::uint32_t task) {
  const auto known = jobs_.find(job);
  if (known == jobs_.end()) return nullptr;
  if (task < known->second.written) return &known->second.tasks[task];
  const auto position = known->second.positions.find(task);
  return position == known->second.positions.end() ? nullptr : &known->second.tasks[position->second];
}

void JobProgress::note_job_event(const Event& event) {
  const Record& record = *event.record;
  if (const auto* submitted = record.as<JobSubmitted>()) {
    on_submitted(*submitted);
  } else if (const auto* started = record.as<TaskStarted>()) {
    Task* task = find_task(started->job, started->task);
    if (task && task->state == WorkState::open && task->started == kNever) {
      task->started = event.time;
      task->overtaken = work_->job(started->job).offered < newest_completed_;
    }
    unplaceable_.erase({started->job, started->task});
  } else if (const auto* settled = record.as<TaskSettled>()) {
    if (roster_.truthful(event.agent)) on_settled(event, *settled);
  } else if (const auto* created = record.as<TaskCreated>()) {
    if (roster_.truthful(event.agent)) on_created(event, *created);
  } else if (const auto* unplaceable = record.as<TaskUnplaceable>()) {
    unplaceable_.try_emplace({unplaceable->job, unplaceable->task}, *unplaceable);
  } else if (const auto* predicted = record.as<PerformancePredicted>()) {
    const auto job = jobs_.find(predicted->job);
    if (job == jobs_.end()) return;
    if (!job->second.began && !job->second.finished) open_jobs_most_ = std::max(open_jobs_most_, ++open_jobs_);
    job->second.began = event.time;
    job->second.predicted = predicted->makespan;
    has_withheld_spares_ |= policies_.withholds_spares();
    job->second.began_after_withholding = has_withheld_spares_;
  } else if (const auto* finished = record.as<JobFinished>()) {
    const auto job = jobs_.find(finished->job);
    if (job == jobs_.end() || job->second.finished) return;
    job->second.finished = true;
    if (job->second.began) open_jobs_--;
  } else if (const auto* due = record.as<JobDue>()) {
    if (const auto job = jobs_.find(due->job); job != jobs_.end()) job->second.deadline = due->within;
  } else if (const auto* stopped = record.as<JobStopped>()) {
    on_stopped(event, stopped->job);
  } else if (const auto* accepted = record.as<JobAccepted>()) {
    const auto job = jobs_.find(accepted->job);
    if (job == jobs_.end() || job->second.accepted) return;
    job->second.accepted = true;
    job->second.failed = accepted->sound ? accepted->failed : job->second.tasks.size();
    apply_report(job->second, event.time);
    if (job->second.failed == 0) newest_completed_ = std::max(newest_completed_, work_->job(accepted->job).offered);
  }
}

void JobProgress::note_organisation_event(const Event& event) {
  const Record& record = *event.record;
  if (record.as<ProfileDeclared>() || record.as<PlaceLeft>()) {
    placed_[event.agent] = false;
  } else if (const auto* joined = record.as<MemberJoined>()) {
    placed_[event.agent] = designed_ = true;
    if (joined->manager == kNobody) {
      root_ = event.agent;
      electing_since_.reset();
    }
    if (joined->manager == kNobody && roster_.is_attacker(root_)) byzantine_root_ = root_;
  } else if (const auto* suspected = record.as<Suspected>()) {
    suspicions_++;
    const TimeWindow silence{event.time - suspected->silence, event.time};
    const bool is_live = !roster_.is_attacker(suspected->suspect) &&
                         !timeline().was_down(suspected->suspect, silence) &&
                         !(connectivity_ && connectivity_->separates(event.agent, suspected->suspect, silence));
    live_suspects_ += is_live;
    if (is_live && !roster_.is_attacker(event.agent)) false_suspicions_[roster_.group_of(event.agent).agents.first]++;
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

std::uint64_t JobProgress::job_size(const Group& group) const {
  const Value* options = estimate_.options(group.name, group.protocol);
  const Value* job = options ? options->find("job") : nullptr;
  if (!job || !job->is_map()) return 0;
  if (const Value* graph = job->find("graph"); graph && !graph->items.empty()) return graph->items.size();
  return option_in<std::uint32_t>(job, "tasks").value_or(0);
}

void JobProgress::list_tasks(Time end, const WorkAccount::Visit& visit) const {
  const std::set<std::uint64_t> executing = work_->executing_jobs(end);
  for (const auto& [id, job] : jobs_) {
    const WorkUnit& whole = work_->job(id);
    for (const Task& task : job.tasks)
      visit({.owner = whole.owner,
             .number = whole.number,
             .part = task.number,
             .peer = task.worker,
             .offered = task.created == kNever ? whole.offered : task.created,
             .started = task.started,
             .ended = task.settled,
             .state = task.state,
             .is_executing = task.state == WorkState::open && executing.contains(id),
             .predicted_latency = whole.predicted_latency});
  }

  work_->each_unsubmitted(end, [&](WorkUnit tasks) {
    const Group& owners = roster_.group_of(tasks.owner);
    const ReplayedJobs log(estimate_, roster_, owners);
    tasks.count =
        log.all().empty() ? tasks.count * job_size(owners) : log.tasks(tasks.owner, tasks.number, tasks.count);
    if (tasks.count > 0) visit(tasks);
  });
}

std::optional<Duration> JobProgress::latency(std::uint64_t job) const {
  const auto known = jobs_.find(job);
  if (known == jobs_.end() || !known->second.accepted || work_->job(job).state > WorkState::failed) return std::nullopt;
  return work_->job(job).ended - work_->job(job).offered;
}

RunCauses JobProgress::causes(const RunEnd& end) const {
  RunCauses causes;
  if (jobs().count(end.at).offered == 0) return causes;
  explain_failures(causes);
  explain_unplaceable(causes);
  explain_open_jobs(end, causes);
  explain_organisation(end, causes);
  return causes;
}

/// Expiry is no failure, so it has no causes. But an overload delays all jobs, and these were singled out.
std::vector<Advisory> JobProgress::notes(Time end) const {
  constexpr std::uint64_t kJobsLeast = 3;
  Advisories found;
  if (passed_over_ >= kJobsLeast)
    found.note("passed_over_jobs",
               fmt::format("{} with tasks that had not even started when a later job completed. Unless that job was "
                           "shorter or had precedence, a member that hangs or is down may have held them "
                           "(`enforce_deadlines`, `task_timeout`, `timeout`)",
                           counted(passed_over_, "job expired", "jobs expired")),
               {{"jobs", passed_over_}});

  if (const std::uint64_t late = deadlines(end).late_beside_spares; late > 0)
    found.note("late_despite_spares",
               fmt::format("{} missed the deadline after the root had kept spares back. `staffing: fewest` "
                           "leaves no margin for faults, later jobs or errors of its prediction; compare "
                           "`staffing: all`",
                           counted(late, "job")),
               {{"jobs", late}});

  note_false_suspicions(found);
  return std::move(found.notes);
}

/// A real failure can also lead to a few false suspicions, so they must be the majority.
void JobProgress::note_false_suspicions(Advisories& advisories) const {
  constexpr std::uint64_t kSuspicionsLeast = 5;
  if (2 * live_suspects_ <= suspicions_) return;

  for (const auto& [first, count] : false_suspicions_) {
    const Group& group = roster_.group_of(first);
    const Value* options = estimate_.options(group.name, group.protocol);
    const auto timeout = option_in<Duration>(options, "timeout");
    if (count < kSuspicionsLeast || !timeout || option_in<std::string>(options, "detector") != "timeout") continue;

    const std::string path = fmt::format("agents.{}.{}.timeout", group.name, group.protocol);
    advisories.note("false_suspicions",
                    fmt::format("{} not heard within `{}` ({})",
                                counted(count, "suspicion concerned a member that was up, but was",
                                        "suspicions concerned members that were up, but were"),
                                path, rounded(*timeout)),
                    {{"option", path}, {"group", group.name}, {"value_ns", *timeout}, {"suspicions", count}});
  }
}

void JobProgress::explain_failures(RunCauses& causes) const {
  std::vector<std::string> roles;
  roles.reserve(vacancies_.size());
  for (const auto& [role, why] : vacancies_) roles.push_back(fmt::format("`{}`", role));
  const auto failure = [](std::string text, CauseOptions options) {
    return RunCause{std::move(text), RunCause::reason, std::move(options)};
  };
  const std::map<std::string_view, RunCause> explanations{
      {kRoleVacant,
       failure("failed because no member could take the role " + join_text(roles, " or "), {"roles", "fallback"})},
      {kRetriesExhausted, failure("failed in every attempt", {"retries"})},
      {kFailedEveryAttempt, failure("failed in the last attempt", {"fails", "attempts"})},
      {kCallsFailedEveryAttempt,
       failure("failed because a model call of the last attempt failed", {"caller", "attempts"})},
      {kBudgetExhausted,
       failure("failed because a budget did not cover the next model call", {"budget", "spending_limit"})},
      {kRejectedEveryAttempt, failure("failed the review of the last attempt", {"review", "attempts"})},
      {kCreationLimitReached,
       {"failed because the job had reached its limit on created tasks (`created_most`); a job whose tasks create 1 "
        "or more tasks on average may never end"}},
      {kJobAbandoned, failure("stopped because another task of the same job had failed", {"on_failure"})},
      {kWorkerLossLimitReached,
       failure(fmt::format("failed after losing too many workers; {}", policies_.lost_workers_text()),
               {"worker_loss_limit", "timeout"})},
      {kPredecessorFailed, {"failed because a predecessor had failed"}}};

  for (const auto& [reason, tasks] : failures_) {
    const auto known = explanations.find(reason);
    const RunCause cause = known == explanations.end() ? RunCause{"failed: " + reason} : known->second;
    causes.push_back(cause.completing(counted(tasks, "task") + " "));
  }
}

void JobProgress::explain_unplaceable(RunCauses& causes) const {
  if (unplaceable_.empty()) return;
  const TaskUnplaceable& first = unplaceable_.begin()->second;
  causes.push_back(
      {fmt::format("{} fitted no worker, such as task {} with `cores: {}` and `memory: {}`",
                   counted(unplaceable_.size(), "task"), first.task, first.cores, text(ByteCount{first.memory})),
       RunCause::reason,
       {{"all_cores", " and `memory` of the members"}, {"workers", " of the job"}}});
}

void JobProgress::explain_open_jobs(const RunEnd& end, RunCauses& causes) const {
  std::uint64_t owner_down = 0, unreported = 0, waiting = 0, running = 0, overdue = 0, started = 0, queued = 0;
  work_->each_unsubmitted(end.at, [&](const WorkUnit& unit) {
    std::uint64_t& count = lost_by_owner(unit, timeline(), end.at) ? owner_down : queued;
    count += unit.count;
  });
  for (const auto& [id, job] : jobs_) {
    if (job.accepted) continue;
    if (lost_by_owner(work_->job(id), timeline(), end.at)) {
      owner_down++;
    } else if (job.finished) {
      unreported++;
    } else if (!job.began) {
      waiting++;
    } else if (*job.began + job.predicted >= end.at) {
      running++;
    } else {
      for (const Task& task : job.tasks) {
        overdue += task.state == WorkState::open;
        started += task.state == WorkState::open && task.started != kNever;
      }
    }
  }

  const auto add_jobs = [&](std::uint64_t count, std::string_view text, const CauseOptions& options = {}) {
    if (count > 0) causes.push_back({fmt::format("{} {}", counted(count, "job"), text), RunCause::symptom, options});
  };
  add_jobs(owner_down, "failed because the owner was down or lost its state");
  add_jobs(queued, "still waited for a busy owner");
  add_jobs(unreported, "had ended, but the report had not reached the owner", {CauseOption("retry", " of the owner")});
  add_jobs(waiting, "had not been started by any root");
  add_jobs(running, "had a predicted end after the run", {"stop_at"});

  // Managers that enforce deadlines replace overdue tasks, so they lacked only the time for that.
  const bool is_enforced = std::ranges::any_of(roster_.groups(), [&](const Group& group) {
    return option_in<bool>(estimate_.options(group.name, group.protocol), "enforce_deadlines") == true;
  });
  if (overdue > 0 && end.at - last_result_ > std::chrono::seconds(1))
    causes.push_back(
        {fmt::format("{} overdue, {} of them started, and no result had arrived since {}",
                     counted(overdue, "task was", "tasks were"), started, rounded(last_result_ - kStartOfRun)),
         is_enforced ? RunCause::limit : RunCause::symptom,
         is_enforced ? CauseOptions{{"within", " of `completion`"}, "stop_at"}
                     : CauseOptions{"enforce_deadlines", "task_timeout"}});
  if (open_jobs_most_ > 2)
    causes.push_back(
        {fmt::format("up to {} open at once and shared the workers", counted(open_jobs_most_, "job was", "jobs were")),
         RunCause::symptom,
         {CauseOption("every", " of the workload")}});
}

void JobProgress::explain_organisation(const RunEnd& end, RunCauses& causes) const {
  if (byzantine_root_ != kNobody)
    causes.push_back({fmt::format("the hierarchy assumes an honest root, but {} had that role and is Byzantine",
                                  roster_.name(byzantine_root_)),
                      RunCause::assumption});
  const bool rooted = root_ != kNobody && placed_.at(root_) && !timeline().down(root_, end.at);
  if (electing_since_ && !rooted)
    causes.push_back({fmt::format("no root has been elected since {}", rounded(*electing_since_ - kStartOfRun)),
                      RunCause::symptom,
                      {"electors", "election"}});

  for (const Group& group : roster_.groups()) {
    const std::optional<Electorate> electors = Electorate::of(group, estimate_);
    // An owner has the option `electors` too, but it counts the members that get its jobs.
    if (!electors || estimate_.options(group.name, group.protocol)->find("job")) continue;
    const TimeWindow gap = electors->longest_shortage(timeline(), end.at);
    if (gap.until - gap.from > std::chrono::seconds(1))
      causes.push_back({fmt::format("too few electors of `{}` were up from {} until {}, because a root needs {} of {}",
                                    group.name, rounded(gap.from - kStartOfRun),
                                    gap.until == end.at ? "the end" : rounded(gap.until - kStartOfRun),
                                    electors->needed, electors->agents.count),
                        RunCause::assumption,
                        {"electors"}});
  }

  if (live_suspects_ > 0)
    causes.push_back(
        {fmt::format("{} of {} concerned members that were up", live_suspects_, counted(suspicions_, "suspicion")),
         RunCause::symptom});
  const auto outside = std::count_if(placed_.begin(), placed_.end(), [&](const auto& member) {
    return !member.second && !policies_.is_spare(member.first) && timeline().live(member.first, end.at);
  });
  if (designed_ && outside > 0)
    causes.push_back({fmt::format("{} of {} up but outside the tree at the end", outside,
                                  counted(placed_.size(), "member was", "members were")),
                      RunCause::symptom});
  if (results_lost_ > 0)
    causes.push_back({fmt::format("{} and computed again", counted(results_lost_, "result was lost with its worker",
                                                                   "results were lost with their workers")),
                      RunCause::reason,
                      {"data"}});
}

}  // namespace conclave

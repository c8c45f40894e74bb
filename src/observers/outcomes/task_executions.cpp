#include "observers/outcomes/task_executions.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <string_view>

#include "core/dispatch_to.hpp"
#include "core/faults/fault_events.hpp"
#include "words/auction/events.hpp"
#include "words/execution_note.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/policy_events.hpp"
#include "words/hierarchy/stop_events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {

namespace {

/// The length of the union of the periods, up to `end` and from `reached` on.
Duration covered_time(std::vector<TimeWindow> periods, Time end, Time reached = kStartOfRun) {
  std::ranges::sort(periods, {}, &TimeWindow::from);
  Duration total{};
  for (const TimeWindow& period : periods) {
    total += std::max(Duration(), std::min(period.until, end) - std::max(period.from, reached));
    reached = std::max(reached, period.until);
  }
  return total;
}

}  // namespace

TaskExecutions::TaskExecutions(Of source, const Roster& roster, const FaultTimeline& faults)
    : source_(source),
      roster_(roster),
      faults_(faults),
      account_({.name = "tasks",
                .definition = "an execution of a task by an honest member, completed if it is the first to finish the "
                              "task; it fails if it finishes later, is started again, or loses its member or its job",
                .role = WorkRole::auxiliary,
                .parties = WorkParties::owner},
               faults, [this](Time, const WorkAccount::Visit& visit) { list_units(visit); }) {}

bool TaskExecutions::reads_record(const RecordType& kind) const {
  if (is_kind_among<FaultInjected>(kind)) return true;
  if (source_ != Of::jobs) return is_kind_among<TaskBegun, TaskLeft>(kind);
  return is_kind_among<TaskStarted, TaskFinished, TaskPreempted, TaskResumed>(kind) ||
         is_kind_among<JobAccepted, JobStopped, JobAbandoned>(kind);
}

void TaskExecutions::observe(const Event& event) {
  const FaultEffect effect = fault_effect(event);
  if (effect == FaultEffect::crashed || effect == FaultEffect::host_off) {
    for (const auto& [task, position] : running_[event.agent]) stop(executions_[position], event.time, End::crashed);
  } else if (event.kind == EventKind::emitted) {
    if (source_ == Of::jobs) {
      on_task_event(event);
    } else {
      on_contract_event(event);
    }
  }
}

bool TaskExecutions::is_own_start(const Record& event) const {
  if (source_ == Of::jobs) return event.as<TaskStarted>() != nullptr;
  const auto* begun = event.as<TaskBegun>();
  return begun && (begun->auctioneer == kNobody) == (source_ == Of::bundles);
}

void TaskExecutions::begin(const Event& event, const Task& task) {
  if (Execution* earlier = running(event.agent, task)) stop(*earlier, event.time, End::recalled);
  running_[event.agent][task] = executions_.size();
  executions_.push_back({event.record, event.agent, task, {{event.time, kNever}}});
}

void TaskExecutions::finish(const Event& event, const Task& task) {
  const auto position = running_[event.agent].extract(task);
  if (!position) return;
  Execution& execution = executions_[position.mapped()];
  execution.periods.back().until = execution.ended = event.time;  // A conversation can outlast a crash.
  execution.end = End::finished;
  execution.first_result = source_ != Of::jobs || finished_.emplace(task, event.time).second;
}

void TaskExecutions::on_task_event(const Event& event) {
  const auto on_started = [&](const TaskStarted& task) { begin(event, {task.job, task.task}); };
  const auto on_finished = [&](const TaskFinished& task) { finish(event, {task.job, task.task}); };
  const auto on_preempted = [&](const TaskPreempted& task) {
    if (Execution* own = running(event.agent, {task.job, task.task})) own->periods.back().until = event.time;
  };
  const auto on_resumed = [&](const TaskResumed& task) {
    if (Execution* own = running(event.agent, {task.job, task.task})) own->periods.push_back({event.time, kNever});
  };
  dispatch_to(*event.record, on_started, on_finished, on_preempted, on_resumed);

  dispatch<JobAccepted, JobStopped, JobAbandoned>(
      *event.record, [&](const auto& job) { jobs_ended_.try_emplace(job.job, event.time); });
  dispatch<JobStopped, JobAbandoned>(*event.record, [&](const auto& job) { jobs_stopped_.insert(job.job); });
}

void TaskExecutions::on_contract_event(const Event& event) {
  if (is_own_start(*event.record)) {
    const TaskBegun& begun = *event.record->as<TaskBegun>();
    return begin(event, {index(begun.auctioneer), begun.task});
  }

  const auto* left = event.record->as<TaskLeft>();
  if (!left) return;
  const Task task{index(left->auctioneer), left->task};

  // A contract without operations is executed at once, and has no event for its start.
  if (left->executed && source_ == Of::contracts && left->auctioneer != kNobody && !running(event.agent, task))
    begin(event, task);
  if (left->executed) return finish(event, task);
  if (const auto position = running_[event.agent].extract(task))
    stop(executions_[position.mapped()], event.time, End::recalled);
}

TaskExecutions::Execution* TaskExecutions::running(AgentId member, const Task& task) {
  const auto known = running_[member].find(task);
  return known == running_[member].end() ? nullptr : &executions_[known->second];
}

void TaskExecutions::stop(Execution& execution, Time at, End end) {
  if (at >= execution.ended) return;
  execution.periods.back().until = std::min(execution.periods.back().until, at);
  execution.ended = at;
  execution.end = end;
}

void TaskExecutions::annotated(Time at, const Record& note) {
  const auto* own = note.as<ExecutionNote>();
  if (!own || !is_own_start(*own->started)) return;
  Usage& usage = usage_.try_emplace(own->started.get(), Usage{own->started, own->cores}).first->second;
  if (own->computes && !usage.core_time) usage.core_time.emplace();
  if (own->withdrawn) usage.withdrawn = at;
}

void TaskExecutions::computed(Time at, const Record& note, Duration core_time) {
  const auto* own = note.as<ExecutionNote>();
  if (!own || !is_own_start(*own->started)) return;
  Usage& usage = usage_.at(own->started.get());
  usage.core_time = usage.core_time.value_or(Duration()) + core_time;
  usage.computed_until = std::max(usage.computed_until, at);
}

TaskExecutions::Measured TaskExecutions::measure(Execution execution, Time end) const {
  const auto& usages = lender_ ? lender_->usage_ : usage_;
  const auto known = usages.find(execution.started.get());
  const Usage usage = known == usages.end() ? Usage() : known->second;

  const auto result = finished_.find(execution.task);
  stop(execution, usage.withdrawn,
       result != finished_.end() && result->second <= usage.withdrawn ? End::dropped : End::recalled);

  // A computation can end later than its event, which the busy time of the step delays.
  for (Time* until : {&execution.periods.back().until, &execution.ended})
    *until = std::min(std::max(*until, usage.computed_until), end);
  const Duration busy = usage.core_time.value_or(covered_time(execution.periods, end) * usage.cores);
  return {std::move(execution), usage.cores, busy};
}

TaskExecutions::Totals TaskExecutions::totals(const RunEnd& run_end) const {
  const Time end = run_end.at;
  Totals totals;
  for (const Execution& observed : executions_) {
    const auto [execution, cores, busy] = measure(observed, end);
    totals.busy[execution.member] += busy;
    for (const TimeWindow& period : execution.periods) {
      totals.periods[execution.member].push_back(period);
      const TimeWindow own{std::max(period.from, run_end.measured.from),
                           std::min(period.until, run_end.measured.until)};
      if (own.from < own.until)
        totals.occupied[execution.member] +=
            (own.until - own.from - faults_.time_paused(execution.member, own)) * cores;
    }

    Duration within_job = busy;
    if (const auto job = jobs_ended_.find(execution.task.first);
        job != jobs_ended_.end() && job->second < execution.ended) {
      const double share = seconds(covered_time(execution.periods, job->second)) /
                           seconds(std::max(covered_time(execution.periods, end), Duration(1)));
      within_job = Duration(std::llround(static_cast<double>(busy.count()) * share));
    }
    totals.busy_by_job[execution.task.first][execution.member] += within_job;

    if (execution.end != End::running && !execution.first_result) {
      totals.wasted += busy;
      const std::uint64_t job = execution.task.first;
      if (jobs_stopped_.contains(job) && jobs_ended_.at(job) <= execution.ended) {
        totals.aborts++;
        totals.aborted += busy;
      }
    }
    if (execution.end == End::dropped) totals.dropped += busy;
    if (execution.end == End::recalled) totals.recalled += busy;
    if (execution.end == End::crashed) totals.crashed += busy;
  }
  return totals;
}

Duration TaskExecutions::time_up(AgentId member, std::vector<TimeWindow> periods, const RunEnd& end) const {
  std::vector<TimeWindow> down;
  for (const Downtime& downtime : faults_.downtimes(member)) down.push_back({downtime.began, downtime.window.until});
  periods.insert(periods.end(), down.begin(), down.end());
  const Time until = std::min(end.at, end.measured.until);
  return covered_time(std::move(periods), until, end.measured.from) -
         covered_time(std::move(down), until, end.measured.from);
}

std::map<TaskExecutions::Task, std::vector<TaskExecutions::Attempt>> TaskExecutions::by_task(Time end) const {
  std::map<Task, std::vector<Attempt>> all;
  for (const Execution& each : executions_)
    all[each.task].push_back({each.member, each.end == End::finished, measure(each, end).busy});
  return all;
}

OrderedJson TaskExecutions::records(std::size_t count, Time end) const {
  constexpr std::array<std::string_view, 5> kEnds{"running", "finished", "dropped", "recalled", "crashed"};
  OrderedJson all = OrderedJson::array();
  for (std::size_t i = 0; i < std::min(count, size()); i++) {
    const auto [execution, cores, busy] = measure(executions_[i], end);
    OrderedJson& own = all.emplace_back(OrderedJson::object());
    if (source_ == Of::jobs) own["job"] = execution.task.first;
    if (source_ == Of::contracts)
      own["auctioneer"] = roster_.name(agent(static_cast<std::uint32_t>(execution.task.first)));
    own.update(OrderedJson{{"task", execution.task.second},
                           {"member", roster_.name(execution.member)},
                           {"started_ns", nanoseconds(execution.periods.front().from)},
                           {"ended_ns", nanoseconds(execution.ended)},
                           {"end", kEnds[static_cast<std::size_t>(execution.end)]},
                           {"cores", cores},
                           {"busy_ns", busy.count()}});
  }
  return all;
}

void TaskExecutions::add_to(OrderedJson& out, const ResultDetail& detail, Time end) const {
  Duration total{};
  for (const Execution& execution : executions_) total += measure(execution, end).busy;
  out["busy_ns"] = total.count();
  put_list(out, "executions", records(detail.entries_most("executions", kShortListEntries), end), size());
}

/// Uses only the events, so that the units can be recounted from a trace.
void TaskExecutions::list_units(const WorkAccount::Visit& visit) const {
  std::map<Task, const Execution*> first;
  for (const Execution& execution : executions_) {
    if (execution.end != End::finished || !roster_.truthful_at(execution.member, execution.ended)) continue;
    const Execution*& best = first[execution.task];
    if (!best || std::pair(execution.ended, execution.member) < std::pair(best->ended, best->member)) best = &execution;
  }

  for (const Execution& execution : executions_) {
    const Time began = execution.periods.front().from;
    WorkUnit unit{.owner = execution.member,
                  .number = execution.task.first,
                  .part = execution.task.second,
                  .offered = began,
                  .started = began};
    if (execution.end != End::running)
      unit.end(execution.ended, first[execution.task] == &execution);
    else if (const auto job = jobs_ended_.find(unit.number); job != jobs_ended_.end())
      unit.end(std::max(began, job->second), false);
    visit(unit);
  }
}

}  // namespace conclave

#include "simulator/run/results/work/work_ledger.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "simulator/run/results/phases/finished_run.hpp"
#include "simulator/run/results/work/service_gaps.hpp"
#include "simulator/run/results/work/time_series.hpp"
#include "simulator/run/waits/measured_waits.hpp"
#include "simulator/run/waits/wait_demand.hpp"
#include "simulator/run/waits/waits_json.hpp"
#include "simulator/scenario/planned_times.hpp"

namespace conclave {

WorkLedger::WorkLedger(const FinishedRun& run, WorkResources resources)
    : end_(run.result.end.at),
      horizon_(run.result.end_moved && !has_derived_end(run.scenario) ? Time(run.scenario.stop_at) : end_),
      cut_off_at_(has_derived_end(run.scenario) && !run.result.end.interrupted ? kNever : horizon_),
      resources_(resources) {}

void WorkLedger::add(const WorkAccount& account, Scope scope) {
  WorkCount count = account.count(end_);
  const WorkKind& kind = account.kind();
  const bool auxiliary = kind.role == WorkRole::auxiliary;
  const LeftOutWork left_out = auxiliary ? LeftOutWork() : account.left_out(end_);
  const WorkAccount& owed = account.owed();
  count.not_counted = left_out.not_counted();
  if (!auxiliary && &owed != &account) count.excused = count.offered - owed.count(end_).offered;
  if (count.offered + count.not_counted == 0 && (auxiliary || !kind.declared || kind.declared->from >= end_)) return;

  const auto taken = [&](const Entry& entry) { return entry.name == count.kind; };
  if (scope == Scope::undeclared && std::ranges::any_of(entries_, taken)) return;  // a protocol counts it already
  while (std::ranges::any_of(entries_, taken)) count.kind.insert(0, "user_");

  const bool may_stop =
      kind.role == WorkRole::workload && scope != Scope::divided && count.completed + count.excused < count.offered;
  entries_.push_back({count.kind, &account, count, auxiliary ? BacklogTrend() : backlog_trend(owed, end_, resources_),
                      may_stop ? service_stop(owed, end_) : std::nullopt, scope, left_out});
}

bool WorkLedger::has_overdue(const WorkCount& work) const {
  return work.open() > 0 && std::ranges::none_of(entries_, [&](const Entry& entry) {
           return entry.name == work.kind && entry.account->owed().count(end_).open() == work.open() &&
                  entry.backlog.only_in_flight && !entry.stop;
         });
}

nlohmann::ordered_json WorkLedger::timing_value() const {
  auto out = nlohmann::ordered_json::object();
  for (const auto& [name, account, count, backlog, stop, scope, left_out] : entries_) {
    if (account->kind().role == WorkRole::auxiliary) continue;
    const TimeWindow period = account->period(horizon_);
    const std::uint64_t completed = account->completed_in(period, end_);
    const DurationSummary latency = account->latency(end_), wait = account->summary(WorkSpan::wait, end_);
    const bool waited = wait.min != Duration::zero() || wait.max != Duration::zero();

    out[name] = {{"definition", account->kind().definition},
                 {"from_ns", nanoseconds(period.from)},
                 {"until_ns", nanoseconds(period.until)},
                 {"completed_in_period", completed},
                 {"completed_per_s", rate_per_second(completed, period.until - period.from)},
                 {"latency_ns", latency.value()},
                 {"wait_ns", wait.value()},
                 {"service_ns", (waited ? account->summary(WorkSpan::service, end_) : latency).value()},
                 {"active_until_ns", nanoseconds(std::max(period.until, account->active_until(end_)))},
                 {"saturated", backlog.saturated ? nlohmann::ordered_json(*backlog.saturated) : nullptr},
                 {"backlog_growth_per_s", backlog.growth_per_s},
                 {"bottleneck", nullptr},
                 {"bottleneck_host", nullptr}};
    out[name].update(service_gaps_value(account->owed(), end_));
    out[name]["left_out"] = {
        {"byzantine", left_out.byzantine}, {"down", left_out.down}, {"in_flight", left_out.in_flight}};

    if (!waits_) continue;
    const RunPaths* paths = waits_->paths;
    out[name][std::string(kWaitsKey)] = paths ? waits_value(*paths, *paths->find(name)) : nlohmann::ordered_json();
  }
  return out;
}

nlohmann::ordered_json WorkLedger::series_value(const OverTimeSection& steps) const {
  auto out = nlohmann::ordered_json::object();
  for (const auto& [name, account, count, backlog, stop, scope, left_out] : entries_) {
    const Time until = count.open() > 0 ? end_ : horizon_;
    const std::optional<TimeWindow>& declared = account->kind().declared;
    // A workload without an end of its own lasts until `stop_at`, which therefore cuts it off.
    const bool is_finished = count.open() == 0 && (!declared || declared->until < cut_off_at_);
    nlohmann::ordered_json series = time_series(*account, Time(steps.after), steps.every, until, is_finished);
    if (account->kind().role != WorkRole::auxiliary)
      series.update(service_gaps_value(account->owed(), end_, Time(steps.after)));

    out[name] = std::move(series);
  }
  return out;
}

std::vector<TimeWindow> WorkLedger::open_periods() const {
  std::vector<TimeWindow> units, merged;
  for (const Entry& entry : entries_)
    if (entry.account->kind().role != WorkRole::auxiliary)
      entry.account->owed().each(end_, [&](const WorkUnit& unit) { units.push_back({unit.offered, unit.ended}); });

  std::ranges::sort(units, {}, &TimeWindow::from);
  for (const TimeWindow& open : units) {
    if (!merged.empty() && open.from <= merged.back().until)
      merged.back().until = std::max(merged.back().until, open.until);
    else
      merged.push_back(open);
  }
  return merged;
}

}  // namespace conclave

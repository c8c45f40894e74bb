#include "observers/ledgers/hierarchy/pool_ledger.hpp"

#include <algorithm>
#include <utility>

#include "core/estimate.hpp"
#include "core/groups/group_stack.hpp"
#include "core/roster.hpp"
#include "words/hierarchy/stop_events.hpp"

namespace conclave {

std::optional<PoolTimes> pool_times_in(const Value* member_options) {
  const Value* elastic = member_options && member_options->is_map() ? member_options->find("elastic") : nullptr;
  const auto start_up = option_in<Duration>(elastic, "start_up"),
             keep_alive = option_in<Duration>(elastic, "keep_alive");
  if (!start_up || !keep_alive) return std::nullopt;
  return PoolTimes{*start_up, *keep_alive};
}

PoolLedger::PoolLedger(const RunFacts& facts) : roster_(facts.roster) {
  for (const Group& group : roster_.groups()) {
    const Value* options = facts.estimate.options(group.name, group.protocol);
    const std::optional<PoolTimes> times = pool_times_in(options);
    if (!times) continue;
    const std::uint32_t least = option_in<std::uint32_t>(options->find("elastic"), "least").value_or(0);
    pools_.emplace(group.agents.first, Pool{group.agents, *times, least});
  }
}

bool PoolLedger::reads_record(const RecordType& kind) {
  return is_kind_among<PoolChanged, LeaderElected, StructureReady, JobStarted, TaskFinished, TaskStopped>(kind);
}

void PoolLedger::observe(const Event& event) {
  if (pools_.empty()) return;
  const auto known = pools_.find(roster_.group_of(event.agent).agents.first);
  if (known == pools_.end()) return;
  Pool& pool = known->second;

  const Record& record = *event.record;
  if (const auto* change = record.as<PoolChanged>()) {
    on_changed(pool, *change, event.time);
  } else if (const auto* elected = record.as<LeaderElected>()) {
    if (elected->epoch.term > pool.term) pool.election = event.time;
  } else if (const auto* ready = record.as<StructureReady>()) {
    begin_term(pool, ready->epoch.term, event.time);
  } else if (const auto* job = record.as<JobStarted>()) {
    job_beginnings_.try_emplace(job->job, event.time);
  } else if (record.as<TaskFinished>() || record.as<TaskStopped>()) {
    pool.last_activity = event.time;
  }
}

/// A new root says which workers it takes for ready once it has a job. The others have been off since its election, or
/// since the end of their work.
void PoolLedger::begin_term(Pool& pool, std::uint64_t term, Time now) {
  if (term <= pool.term) return;
  pool.is_first_term = pool.term == 0;
  pool.term = term;

  const Time end = std::max(std::exchange(pool.election, std::nullopt).value_or(now), pool.last_activity);
  pool.handed_over = pool.on;
  for (const AgentId worker : pool.handed_over) {
    turn_off(pool, worker, now);
    workers_.at(worker).periods.back().until = end;
  }
}

void PoolLedger::on_changed(Pool& pool, const PoolChanged& change, Time now) {
  begin_term(pool, change.epoch.term, now);
  Worker& worker = workers_[change.worker];
  if (change.epoch.term < pool.term) {  // a replaced root can still give tasks to the workers that it has
    if (change.state == kWorkerReady) worker.last_ready = now;
    return;
  }

  pool.last_activity = now;
  const bool was_handed_over = pool.handed_over.erase(change.worker) > 0;
  if (change.state == kWorkerOff) return turn_off(pool, change.worker, now);
  worker.is_ready = change.state == kWorkerReady;
  if (!worker.is_ready) starts_++;
  if (!pool.on.insert(change.worker).second) return;
  if (was_handed_over && worker.is_ready) {
    worker.periods.back().until = kNever;
    return;
  }

  // The root has no organisation before the first job, but the first `least` workers have been waiting for it.
  const bool is_initial = worker.is_ready && pool.is_first_term && worker.periods.empty();
  worker.periods.push_back({is_initial ? kStartOfRun : now, kNever});
}

void PoolLedger::turn_off(Pool& pool, AgentId worker, Time now) {
  if (pool.on.erase(worker) == 0) return;
  Worker& known = workers_.at(worker);
  known.periods.back().until = now;
  if (known.is_ready) known.last_ready = now;
  known.is_ready = false;
}

bool PoolLedger::is_used() const {
  return std::ranges::any_of(pools_, [](const auto& each) { return each.second.term > 0; });
}

std::vector<TimeWindow> PoolLedger::periods_on(AgentId worker) const {
  const auto known = workers_.find(worker);
  return known == workers_.end() ? std::vector<TimeWindow>() : known->second.periods;
}

Duration PoolLedger::paid_time(Time end, bool has_open_jobs) const {
  Duration total{};
  for (const auto& [first, pool] : pools_)
    for (const AgentId member : pool.members)
      for (const TimeWindow& period : paid_periods(member, end, has_open_jobs)) total += period.until - period.from;
  return total;
}

std::vector<TimeWindow> PoolLedger::paid_periods(AgentId worker, Time end, bool has_open_jobs) const {
  const Pool& pool = pools_.at(roster_.group_of(worker).agents.first);
  const Time until = has_open_jobs || pool.on.size() > pool.least ? end : pool.last_activity;

  std::vector<TimeWindow> periods = periods_on(worker);
  for (TimeWindow& period : periods)
    period.until = std::max(period.from, period.until == kNever ? until : period.until);
  return periods;
}

bool PoolLedger::was_ready_for(AgentId worker, std::uint64_t job) const {
  const auto known = workers_.find(worker);
  if (known == workers_.end()) return false;
  const auto began = job_beginnings_.find(job);
  const Time since = began == job_beginnings_.end() ? kStartOfRun : began->second;
  return known->second.is_ready || known->second.last_ready >= since;
}

Time PoolLedger::rest_due() const {
  // The root counts `keep_alive` by its own clock, and from the arrival of a result.
  constexpr Duration kMargin = std::chrono::seconds(5);
  constexpr std::int64_t kDriftShare = 10;

  Time due = kStartOfRun;
  for (const auto& [first, pool] : pools_) {
    if (pool.on.size() <= pool.least) continue;
    const bool is_starting = std::ranges::any_of(pool.on, [&](AgentId each) { return !workers_.at(each).is_ready; });
    const Duration wait = pool.times.keep_alive + (is_starting ? pool.times.start_up : Duration());
    due = std::max(due, pool.last_activity + std::min(kLongestDuration, wait + wait / kDriftShare + kMargin));
  }
  return due;
}

}  // namespace conclave

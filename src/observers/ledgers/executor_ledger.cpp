#include "observers/ledgers/executor_ledger.hpp"

#include <algorithm>

#include "core/faults/fault_events.hpp"
#include "core/groups/agent_options.hpp"
#include "core/groups/execution.hpp"
#include "core/hosting/executor_events.hpp"

namespace conclave {

bool ExecutorLedger::has_executors(const NetworkEstimate& estimate, const Group& group) {
  return !AgentOptions(estimate, group).all(kExecutionOptions).empty();
}

bool ExecutorLedger::has_executors(const NetworkEstimate& estimate, const Roster& roster) {
  return std::ranges::any_of(roster.groups(), [&](const Group& group) { return has_executors(estimate, group); });
}

bool ExecutorLedger::reads_record(const RecordType& kind) const {
  return is_kind_among<BlocksQueued, ExecutorAwaited, BlockExecuted, FaultInjected>(kind);
}

void ExecutorLedger::observe(const Event& event) {
  if (event.kind == EventKind::stopped) abandon_block(event.agent, event.time);
  if (event.kind != EventKind::emitted) return;

  if (const auto* queued = event.record->as<BlocksQueued>()) {
    const Time decided = queued->decided.value_or(event.time);
    executors_[event.agent].note_blocks({decided, std::max(decided, queued->free_at) + queued->cost});
    lag_max_ = std::max(lag_max_, queued->unfinished);
  } else if (const auto* wait = event.record->as<ExecutorAwaited>()) {
    executors_[event.agent].note_blocks({event.time, event.time + wait->lasts});
  } else if (const auto* block = event.record->as<BlockExecuted>()) {
    OneExecutor& executor = executors_[event.agent];
    executor.add_period({block->ended - block->took, block->ended});
    executor.busy_since = block->unfinished > 0 ? std::optional(block->ended) : std::nullopt;
    executor.has_delayed_results = executor.has_delayed_results || block->released > 0;
  } else if (fault_effect(event) == FaultEffect::crashed) {
    abandon_block(event.agent, event.time);
  }
}

void ExecutorLedger::abandon_block(AgentId replica, Time at) {
  const auto known = executors_.find(replica);
  if (known == executors_.end()) return;

  OneExecutor& executor = known->second;
  executor.add_period({executor.busy_since.value_or(at), std::min(at, executor.free_at)});
  executor.busy_since.reset();
  executor.free_at = at;
}

void ExecutorLedger::OneExecutor::note_blocks(TimeWindow period) {
  if (!busy_since) busy_since = period.from;
  free_at = std::max(free_at, period.until);
}

/// The executors of twins work at the same time, and count as one.
void ExecutorLedger::OneExecutor::add_period(TimeWindow period) {
  if (period.until <= period.from) return;

  if (!periods.empty() && period.from <= periods.back().until) {
    periods.back().until = std::max(periods.back().until, period.until);
  } else {
    periods.push_back(period);
  }
}

Duration ExecutorLedger::OneExecutor::time_within(TimeWindow window) const {
  Duration total{};
  for (auto next = std::ranges::upper_bound(periods, window.from, {}, &TimeWindow::until);
       next != periods.end() && next->from < window.until; ++next)
    total += std::min(next->until, window.until) - std::max(next->from, window.from);
  if (!busy_since) return total;

  const Time unfinished = periods.empty() ? *busy_since : std::max(*busy_since, periods.back().until);
  return total + std::max(std::min(free_at, window.until) - std::max(unfinished, window.from), Duration::zero());
}

ExecutorLedger::Busiest ExecutorLedger::busiest(const Roster& roster, TimeWindow period) const {
  Busiest most;
  if (period.until <= period.from) return most;

  for (const Group& group : roster.groups())
    for (auto each = executors_.lower_bound(group.agents.first);
         each != executors_.end() && group.agents.contains(each->first); ++each) {
      const double share = seconds(each->second.time_within(period)) / seconds(period.until - period.from);
      if (share > most.share) most = {each->first, share};
    }
  return most;
}

bool ExecutorLedger::has_delayed_results(AgentRange agents) const {
  for (auto each = executors_.lower_bound(agents.first); each != executors_.end() && agents.contains(each->first);
       ++each)
    if (each->second.has_delayed_results) return true;
  return false;
}

}  // namespace conclave

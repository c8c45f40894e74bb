#include "simulator/run/waits/wait_meter.hpp"

#include <algorithm>
#include <iterator>

#include "core/faults/fault_events.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/run/results/work/work_ledger.hpp"
#include "simulator/run/waits/wait_demand.hpp"

namespace conclave {

std::unique_ptr<WaitMeter> WaitMeter::subscribe(const ResultDetail& detail, const RunFacts& facts,
                                                RunOptions& options) {
  const std::vector<PathReader*>& readers = options.path_readers;
  const bool is_asked = std::ranges::any_of(readers, &PathReader::demands_paths) || detail.asks_for(kWaitsKey);
  if (!is_asked && (detail.omits_unread() || detail.asks_for(kNoWaitsKey))) return nullptr;

  auto meter = std::make_unique<WaitMeter>();
  meter->readers_ = readers;
  meter->trackers_ = make_stage_trackers(facts.roster);
  if (!is_asked) meter->limit_steps(facts, options);

  options.observers.push_back(meter.get());
  options.step_log = &meter->steps_;
  return meter;
}

void WaitMeter::limit_steps(const RunFacts& facts, RunOptions& options) {
  // So many agents would soon pass the limit of steps, and the log would only add to their peak memory.
  constexpr std::uint32_t kMeasuredAgentsMax = 5'000;
  steps_.steps_max = 0;
  if (facts.roster.size() > kMeasuredAgentsMax) return;
  if (forecast_.emplace(facts, kMeasuredStepsMax).has_too_many_offers()) return;

  // The engine drops the log at the poll after the one that has lowered its limit.
  steps_.steps_max = kMeasuredStepsMax;
  options.poll = [this, poll = std::move(options.poll)](Time now) {
    if (forecast_ && forecast_->looks_too_fast(now, steps_)) steps_.steps_max = 0;
    return poll && poll(now);
  };
}

bool WaitMeter::reads_record(const RecordType& kind) const {
  return is_kind_among<FaultInjected>(kind) ||
         std::ranges::any_of(trackers_, [&](const auto& tracker) { return tracker->reads_record(kind); });
}

std::span<StageTracker* const> WaitMeter::readers_of(const RecordType& type) {
  for (const RecordReaders& known : record_readers_)
    if (known.tag == type.tag) return known.trackers;

  RecordReaders& added = record_readers_.emplace_back(RecordReaders{type.tag, {}});
  for (const auto& tracker : trackers_)
    if (tracker->reads_record(type)) added.trackers.push_back(tracker.get());
  return added.trackers;
}

void WaitMeter::observe(const Event& event) {
  if (steps_.is_dropped.load(std::memory_order_relaxed)) return;
  if (event.kind == EventKind::dropped || (event.kind == EventKind::emitted && event.record->as<FaultInjected>())) {
    losses_.observe(event);
  } else if (event.kind == EventKind::emitted) {
    for (StageTracker* tracker : readers_of(*event.record->type)) tracker->observe(event);
  }
}

std::shared_ptr<const MeasuredWaits> WaitMeter::conclude(const Scenario& scenario, const RunFacts& facts,
                                                         const WorkLedger& ledger) {
  auto waits = std::make_shared<MeasuredWaits>();
  if (steps_.is_dropped || (forecast_ && forecast_->is_too_fast(steps_))) return waits;

  paths_ = std::make_unique<RunPaths>(scenario, facts, steps_, losses_, trackers_);
  std::vector<TimerStallCounter> stalls;
  for (const WorkLedger::Entry& entry : ledger.entries()) {
    if (entry.account->kind().role == WorkRole::auxiliary) continue;
    TimerStallCounter& counter = stalls.emplace_back(*paths_);
    paths_->add_kind(entry.name, *entry.account, ledger.end(),
                     [&](const EndedUnit& unit, std::span<const PathSegment> path) { counter.add_path(unit, path); });
  }

  for (PathReader* reader : readers_) reader->read_paths(*paths_);

  waits->paths = paths_.get();
  for (std::size_t i = 0; i < stalls.size(); i++)
    std::ranges::move(stalls[i].conclude(paths_->kinds()[i]), std::back_inserter(waits->timer_stalls));
  waits->costly_timer = costly_timer_note(waits->timer_stalls, facts.estimate);
  waits->timer_behind_backlog = timer_behind_backlog(waits->timer_stalls, facts.estimate);
  return waits;
}

}  // namespace conclave

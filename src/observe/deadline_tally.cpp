#include "observe/deadline_tally.hpp"

#include <algorithm>

#include "observe/service_stop.hpp"

namespace conclave {

namespace {

Timeliness timeliness_of(const WorkUnit& unit, Time due, Time end) {
  if (unit.state == WorkState::open) {
    if (due == kNever) return unit.deferred ? Timeliness::not_due : Timeliness::excused;
    return due > end ? Timeliness::not_due : Timeliness::overdue;
  }
  if (unit.ended > due) return Timeliness::late;
  if (unit.state != WorkState::completed) return Timeliness::stopped;
  return due == kNever ? Timeliness::excused : Timeliness::on_time;
}

WorkUnit unit_lasting(TimeWindow window) {
  WorkUnit unit{.offered = window.from, .started = window.from};
  if (window.until != kNever) unit.end(window.until, true);
  return unit;
}

}  // namespace

Timeliness DeadlineTally::add(const WorkUnit& unit, Time due, Time end) {
  const Timeliness timeliness = timeliness_of(unit, due, end);
  if (timeliness == Timeliness::on_time) cases_.held += unit.count;
  if (timeliness == Timeliness::late || timeliness == Timeliness::overdue) cases_.violated += unit.count;
  if (timeliness == Timeliness::stopped || timeliness == Timeliness::excused) cases_.excused += unit.count;
  if (timeliness == Timeliness::not_due) {
    cases_.undecided += unit.count;
    if (due != kNever) cases_.decided_at = std::max(cases_.decided_at, due);
  }
  has_shed_ = has_shed_ || unit.state == WorkState::expired || unit.state == WorkState::refused;
  if (unit.state == WorkState::completed && unit.ended >= last_completed_.until)
    last_completed_ = {unit.offered, unit.ended};
  return timeliness;
}

void DeadlineTally::look_for_stop(const WorkAccount::Source& units, Time end) {
  if (cases_.violated > 0 || (cases_.undecided == 0 && !has_shed_)) return;
  if (has_shed_) cases_.decided_at = kStartOfRun;  // the open units may be shed too, which decides nothing
  const Duration silence = end - last_completed_.until, latency = last_completed_.until - last_completed_.from;
  if (silence < std::min(latency, (end - kStartOfRun) / 100)) return;  // the run ended in the midst of service
  const auto has_absent_owner = [&](const WorkUnit& unit) {
    return unit.state == WorkState::open && faults_->down(unit.owner, end);
  };
  if (const auto stop = service_stop(WorkAccount({}, *faults_, units), end, has_absent_owner))
    cases_.unserved_since = std::min(cases_.unserved_since, stop->since);
}

void BroadcastTally::add_broadcast(Time offered, Time received, std::optional<Time> pending, Time end) {
  if (!pending && received == kNever) return add_excused();
  until_receipt_.push_back({offered, received});
  add(unit_lasting({offered, pending ? kNever : received}), pending.value_or(received), end);
}

void BroadcastTally::look_for_stop(Time end) {
  const auto units = [this](Time, const WorkAccount::Visit& visit) {
    for (const TimeWindow& window : until_receipt_) visit(unit_lasting(window));
  };
  DeadlineTally::look_for_stop(units, end);
}

}  // namespace conclave

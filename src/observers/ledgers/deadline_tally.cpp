#include "observers/ledgers/deadline_tally.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/faults/agent_excuses.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/deadline_clock.hpp"
#include "observers/ledgers/service_stop.hpp"

namespace conclave {

namespace {

Timeliness timeliness_of(const WorkUnit& unit, Time due, Time end) {
  if (unit.state == WorkState::open) {
    if (due == kNever) return unit.deferred ? Timeliness::not_due : Timeliness::excused;
    return due > end ? Timeliness::not_due : Timeliness::overdue;
  }
  if (unit.ended > due) return Timeliness::late;
  if (!unit.served()) return Timeliness::stopped;
  return due == kNever ? Timeliness::excused : Timeliness::on_time;
}

WorkUnit unit_lasting(TimeWindow window) {
  WorkUnit unit{.offered = window.from, .started = window.from};
  if (window.until != kNever) unit.end(window.until, true);
  return unit;
}

}  // namespace

Time DeadlineTally::deadline(const Obligation& obligation, Time now) const {
  Time start = std::max(obligation.since, heal_at_);
  std::vector<Downtime> downtimes;
  for (const AgentId id : {obligation.agent, obligation.partner})
    for (const Downtime& downtime : faults_->downtimes(id, {start, now})) {
      const Time back = downtime.window.until;
      if (back <= start || downtime.window.from >= now) continue;
      downtimes.push_back(downtime);
      if (id == obligation.agent && back <= now &&
          faults_->lost_state(id, {back, back + Duration(1)}, StateOwner::protocol))
        start = back;
    }

  std::ranges::sort(downtimes, {}, [](const Downtime& each) { return std::pair(each.began, each.window.until); });
  DeadlineClock bound(start, obligation.within);
  for (const Downtime& downtime : downtimes) {
    const TimeWindow whole{downtime.began, downtime.window.until};
    if (downtime.cause == Downtime::Cause::pause && whole.until - whole.from < obligation.brief_pause)
      bound.suspend(whole);
    else
      bound.interrupt(whole);
  }
  return bound.due();
}

Timeliness DeadlineTally::add(const WorkUnit& unit, Time due, Time end) {
  const Timeliness timeliness = timeliness_of(unit, due, end);
  if (timeliness == Timeliness::on_time) cases_.held += unit.count;
  if (timeliness == Timeliness::late || timeliness == Timeliness::overdue) cases_.violated += unit.count;
  if (timeliness == Timeliness::stopped || timeliness == Timeliness::excused) cases_.excused += unit.count;
  if (timeliness == Timeliness::not_due) {
    cases_.undecided += unit.count;
    if (due != kNever) cases_.decided_at = std::max(cases_.decided_at, due);
  }

  has_shed_ = has_shed_ || unit.state == WorkState::expired || (unit.state == WorkState::refused && !unit.answered);
  if (unit.state == WorkState::completed && unit.ended >= last_completed_.until)
    last_completed_ = {unit.offered, unit.ended};
  return timeliness;
}

Timeliness DeadlineTally::add(const WorkUnit& unit, Time due, Time end, std::optional<Duration> within) {
  const Timeliness timeliness = add(unit, due, end);
  if (within && timeliness == Timeliness::on_time && unit.offered < heal_at_ && unit.ended - unit.offered > *within) {
    held_by_healing_ += unit.count;
    bound_ = *within;
  }
  return timeliness;
}

Advisories DeadlineTally::advisories() const {
  Advisories advisories;
  if (cases_.violated == 0 && 2 * held_by_healing_ > cases_.held)
    advisories.note(
        "bound_from_heal_at",
        fmt::format("{} of {} took longer than {}, and held because the bound counts from `heal_at`, at {}",
                    held_by_healing_, counted(cases_.held, "case"), rounded(bound_), rounded(heal_at_ - kStartOfRun)),
        {{"cases", held_by_healing_}, {"within_ns", bound_}});
  return advisories;
}

void DeadlineTally::look_for_stop(const WorkAccount::Source& units, Time end) {
  if (cases_.violated > 0 || (cases_.undecided == 0 && !has_shed_)) return;
  if (has_shed_) cases_.decided_at = kStartOfRun;  // The open units may be shed too, which decides nothing.

  const Duration silence = end - last_completed_.until, latency = last_completed_.until - last_completed_.from;
  if (silence < std::min(latency, (end - kStartOfRun) / 100)) return;  // The run ended in the midst of service.
  cases_.unserved_since = std::min(cases_.unserved_since, unserved_since(units, end));
}

Time DeadlineTally::unserved_since(const WorkAccount::Source& units, Time end, bool fails_by_timeout) const {
  const auto has_absent_owner = [&](const WorkUnit& unit) {
    return unit.state == WorkState::open &&
           (faults_->down(unit.owner, end) || is_held_up_by(unit.owner, unit, AgentExcuses(*roster_), end));
  };
  const ServiceFacts facts{has_absent_owner, last_fault(end), fails_by_timeout};
  const auto stop = service_stop(WorkAccount({}, *faults_, units), end, facts);
  return stop ? stop->since : kNever;
}

std::optional<Time> DeadlineTally::last_fault(Time end) const {
  std::optional<Time> last = last_cut_;
  for (const Group& group : roster_->groups())
    for (const AgentId id : group.agents)
      for (const Downtime& downtime : faults_->downtimes(id))
        if (downtime.window.contains(end)) last = std::max(last.value_or(kStartOfRun), downtime.window.from);
  return last;
}

void BroadcastTally::add_broadcast(Time offered, Time received, std::optional<Time> pending, Time end,
                                   std::optional<Duration> within) {
  if (!pending && received == kNever) return add_excused();
  until_receipt_.push_back({offered, received});
  add(unit_lasting({offered, pending ? kNever : received}), pending.value_or(received), end, within);
}

void BroadcastTally::look_for_stop(Time end) {
  const auto units = [this](Time, const WorkAccount::Visit& visit) {
    for (const TimeWindow& window : until_receipt_) visit(unit_lasting(window));
  };
  DeadlineTally::look_for_stop(units, end);
}

}  // namespace conclave

#include "observe/work_account.hpp"

#include <algorithm>
#include <vector>

namespace conclave {

std::optional<Time> lost_by_owner(const WorkUnit& unit, const FaultTimeline& faults, Time end) {
  if (unit.owner == kNobody) return std::nullopt;
  for (const Downtime& downtime : faults.downtimes(unit.owner)) {
    if (downtime.cause == Downtime::Cause::pause || downtime.window.until <= unit.offered) continue;
    const bool forgets = downtime.state_lost && (unit.started == kNever || unit.started < downtime.window.until);
    if (!unit.taken_up || forgets || downtime.window.until > end) return std::max(unit.offered, downtime.window.from);
  }
  return std::nullopt;
}

void WorkAccount::each(Time end, const Visit& visit) const {
  source_(end, [&](const WorkUnit& unit) {
    const auto lost = unit.state == WorkState::open ? lost_by_owner(unit, *faults_, end) : std::nullopt;
    if (!lost) return visit(unit);
    WorkUnit failed = unit;
    failed.end(*lost, false);
    visit(failed);
  });
}

WorkCount WorkAccount::count(Time end) const {
  WorkCount all{.kind = kind_.name};
  each(end, [&](const WorkUnit& unit) {
    all.offered += unit.count;
    if (unit.state == WorkState::completed) all.completed += unit.count;
    if (unit.state == WorkState::failed) all.failed += unit.count;
  });
  return all;
}

DurationSummary WorkAccount::summary(WorkSpan span, Time end, Time after) const {
  std::vector<Duration> values;
  source_(end, [&](const WorkUnit& unit) {
    if (unit.state != WorkState::completed || unit.offered < after) return;
    const Time started = unit.started == kNever ? unit.offered : unit.started;
    values.push_back((span == WorkSpan::wait ? started : unit.ended) -
                     (span == WorkSpan::service ? started : unit.offered));
  });
  return DurationSummary(std::move(values));
}

TimeWindow WorkAccount::period(Time end, Time after) const {
  Time first = kNever, last_end = kStartOfRun;
  std::optional<Time> last, last_but_one;  // the two latest distinct times of offers
  each(end, [&](const WorkUnit& unit) {
    first = std::min(first, unit.offered);
    last_end = std::max(last_end, unit.state == WorkState::open ? std::max(end, unit.offered) : unit.ended);
    if (!last || unit.offered > *last)
      last_but_one = std::exchange(last, unit.offered);
    else if (unit.offered < *last)
      last_but_one = std::max(last_but_one.value_or(kStartOfRun), unit.offered);
  });
  if (!last) return {after, after};
  const Time next_offer = *last + (*last - last_but_one.value_or(*last));
  const Time from = std::max(first, after);
  return {from, std::max({from, last_end, std::min(next_offer, end)})};
}

}  // namespace conclave

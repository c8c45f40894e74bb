#include "observers/ledgers/cut_timeline.hpp"

#include <algorithm>

namespace conclave {

std::optional<CutTimeline::Drop> CutTimeline::drop_of(const Event& event) {
  if (event.kind == EventKind::dropped) {
    const auto reason = static_cast<DropReason>(event.amount);
    if (!is_cut(reason)) return std::nullopt;
    return Drop{event.time, event.peer, event.agent};
  }
  if (fault_effect(event) != FaultEffect::cut_off) return std::nullopt;
  return Drop{event.time, event.agent, event.record->as<FaultInjected>()->peer};
}

void CutTimeline::observe(const Event& event) {
  const std::optional<Drop> drop = drop_of(event);
  if (!drop) return;
  drops_.push_back(*drop);

  if (event.kind == EventKind::dropped) {
    if (static_cast<DropReason>(event.amount) == DropReason::range) return;
    if (const auto cause = cause_of(*drop)) first_drops_.try_emplace(key_of(*cause), event.time);
    return;
  }

  for (const Impairment& impairment : faults_.impairments(event.agent))
    if (impairment.kind == BenignFault::isolation)
      first_drops_.try_emplace(key_of({~std::uint32_t{0}, impairment.window}), impairment.noticed);
}

// A drop is reported when the message would have arrived. Of the cuts that began before it was sent, the one that ended
// last is taken. An outage can also begin while the message is under way.
std::optional<CutSchedule::Cut> CutTimeline::cause_of(const Drop& drop) const {
  if (!schedule_ || drop.to == kNobody) return std::nullopt;
  const Time sent = std::max(kStartOfRun, drop.time - least_latency(drop.from, drop.to));
  for (const Time since : {sent, kStartOfRun}) {
    std::vector<CutSchedule::Cut> cuts = schedule_->cuts(drop.from, drop.to, {since, drop.time + Duration(1)});
    std::erase_if(cuts, [&](const CutSchedule::Cut& cut) { return cut.partition > 0 && cut.window.from > sent; });
    if (!cuts.empty()) return std::ranges::max(cuts, {}, [](const auto& cut) { return cut.window.until; });
  }
  return std::nullopt;
}

bool CutTimeline::is_isolated(AgentId id, TimeWindow during) const {
  return std::ranges::any_of(faults_.impairments(id), [&](const Impairment& one) {
    return one.kind == BenignFault::isolation && one.window.overlaps(during) && one.noticed < during.until;
  });
}

bool CutTimeline::cut(AgentId from, AgentId to, TimeWindow during) const {
  if (out_of_range(from, to, during)) return true;
  if (first_drops_.empty()) return false;
  if (is_isolated(from, during) || is_isolated(to, during)) return true;
  return schedule_ && std::ranges::any_of(schedule_->cuts(from, to, during), [&](const CutSchedule::Cut& one) {
           const auto first = first_drops_.find(key_of(one));
           return first != first_drops_.end() && first->second < during.until;
         });
}

std::uint32_t CutTimeline::side(AgentId id) const {
  if (is_isolated(id, {})) return ~index(id);
  return schedule_ ? schedule_->side(id) : 0;
}

std::optional<Time> CutTimeline::end_of_cut(const Drop& drop) const {
  std::optional<Time> end;
  if (const auto cause = cause_of(drop)) end = cause->window.until;
  for (const Impairment& one : faults_.impairments(drop.from))
    if (one.kind == BenignFault::isolation && one.window.contains(drop.time)) end = one.window.until;
  return end == kNever ? std::nullopt : end;
}

bool CutTimeline::in_force(Time at) const {
  if (limits_range()) return true;
  return std::ranges::any_of(first_drops_,
                             [at](const auto& cut) { return cut.second < at && at < std::get<2>(cut.first); });
}

std::span<const CutTimeline::Drop> CutTimeline::drops(TimeWindow during) const {
  return {std::ranges::lower_bound(drops_, during.from, {}, &Drop::time),
          std::ranges::lower_bound(drops_, std::max(during.from, during.until), {}, &Drop::time)};
}

}  // namespace conclave

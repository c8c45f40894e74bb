#include "simulator/run/waits/work_end_log.hpp"

#include <algorithm>

#include "observers/ledgers/work_ends.hpp"

namespace conclave {

namespace {

[[gnu::always_inline]] inline bool ends_before(const WorkEnds::End& a, const WorkEnds::End& b) {
  if (a.time != b.time) return a.time < b.time;
  return std::tie(a.owner, a.number, a.peer) < std::tie(b.owner, b.number, b.peer);
}

}  // namespace

void WorkEnds::close() {
  // Only the events of one instant can be out of order.
  for (auto first = ends_.begin(); first != ends_.end();) {
    const auto after = std::find_if(first, ends_.end(), [&](const End& end) { return end.time != first->time; });
    if (after - first > 1) std::stable_sort(first, after, [](const End& a, const End& b) { return ends_before(a, b); });
    first = after;
  }
}

const WorkEnds::End* WorkEnds::find(const WorkUnit& unit) const {
  const End* found = find_with_peer(unit, has_peer_ ? unit.peer : kNobody);
  return found || !has_peer_ ? found : find_with_peer(unit, kNobody);
}

const WorkEnds::End* WorkEnds::find_with_peer(const WorkUnit& unit, AgentId peer) const {
  const End wanted{.time = unit.ended,
                   .number = has_number_ ? unit.number : 0,
                   .owner = has_owner_ ? unit.owner : kNobody,
                   .peer = peer,
                   .emitter = kNobody,
                   .event = 0};
  const auto found = std::lower_bound(ends_.begin(), ends_.end(), wanted,
                                      [](const End& a, const End& b) { return ends_before(a, b); });
  return found != ends_.end() && !ends_before(wanted, *found) ? &*found : nullptr;
}

bool WorkEndLog::reads_record(const RecordType& kind) {
  return std::ranges::count(work_end_rules(), kind.tag, &WorkEndRule::tag) > 0;
}

void WorkEndLog::observe(const Event& event) {
  const std::uint32_t tag = event.record->type->tag;
  for (const WorkEndRule& rule : work_end_rules())
    if (rule.tag == tag) add(event, rule.mark(event));
}

void WorkEndLog::add(const Event& event, const WorkEndMark& mark) {
  if (mark.kind.empty()) return;

  auto kind = kinds_.find(mark.kind);
  if (kind == kinds_.end()) {
    if (kinds_.size() == kKindsMax) return;
    kind = kinds_.emplace(mark.kind, WorkEnds(mark.owner.has_value(), mark.number.has_value(), mark.peer.has_value()))
               .first;
  }
  kind->second.add({event.time, mark.number.value_or(0), mark.owner.value_or(kNobody), mark.peer.value_or(kNobody),
                    event.agent, event.number});
}

void WorkEndLog::close() {
  for (auto& [kind, ends] : kinds_) ends.close();
}

const WorkEnds* WorkEndLog::of_kind(std::string_view kind) const {
  const auto found = kinds_.find(kind);
  return found == kinds_.end() ? nullptr : &found->second;
}

}  // namespace conclave

#include "observers/ledgers/work_ends.hpp"

#include <algorithm>
#include <tuple>

#include "observers/ledgers/work_account.hpp"

namespace conclave {

[[gnu::always_inline]] inline bool WorkEnds::End::operator<(const End& other) const {
  if (event.time != other.event.time) return event.time < other.event.time;
  return std::tie(owner, number, peer) < std::tie(other.owner, other.number, other.peer);
}

void WorkEnds::add(const EventPlace& event, AgentId owner, std::uint64_t number, AgentId peer) {
  has_owners_ = has_owners_ || owner != kNobody;
  has_peers_ = has_peers_ || peer != kNobody;
  ends_.push_back({event, number, owner, peer});
}

void WorkEnds::close() {
  // Only the events of one instant can be out of order.
  for (auto first = ends_.begin(); first != ends_.end();) {
    const auto after =
        std::find_if(first, ends_.end(), [&](const End& end) { return end.event.time != first->event.time; });
    if (after - first > 1) std::stable_sort(first, after);
    first = after;
  }
}

EventPlace WorkEnds::find(const WorkUnit& unit) const {
  const EventPlace own = has_peers_ ? find_with_peer(unit, unit.peer) : EventPlace();
  return own.agent != kNobody ? own : find_with_peer(unit, kNobody);
}

EventPlace WorkEnds::find_with_peer(const WorkUnit& unit, AgentId peer) const {
  End wanted{{}, unit.number, has_owners_ ? unit.owner : kNobody, peer};
  wanted.event.time = unit.ended;
  const auto found = std::lower_bound(ends_.begin(), ends_.end(), wanted);
  return found != ends_.end() && !(wanted < *found) ? found->event : EventPlace();
}

}  // namespace conclave

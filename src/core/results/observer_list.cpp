#include "core/results/observer_list.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

namespace {

bool is_routing_enabled = true;

}  // namespace

void set_event_routing(bool enabled) {
  is_routing_enabled = enabled;
}

void ObserverList::add(Observer& observer) {
  const EventKinds kinds = observer.interests();
  interests_ = interests_ | kinds;
  for (std::size_t kind = 0; kind < by_event_kind_.size(); kind++)
    if (kinds.contains(static_cast<EventKind>(kind))) by_event_kind_[kind].push_back(&observer);

  // The readers of each kind of record are found again, so that they include the new observer.
  by_record_kind_.assign(1, Readers());
  tag_mask_ = record_kinds_ = 0;
}

bool ObserverList::reads_record(const RecordType& kind) const {
  const auto reads = [&](const Observer* observer) { return observer->reads_record(kind); };
  return !is_routing_enabled || std::ranges::any_of(of(EventKind::emitted), reads);
}

bool ObserverList::follows_agent(AgentId agent) const {
  const auto follows = [&](const Observer* observer) { return observer->follows_agent(agent); };
  return !is_routing_enabled || std::ranges::any_of(of(EventKind::delivered), follows) ||
         std::ranges::any_of(of(EventKind::timer), follows);
}

ObserverList::Readers& ObserverList::slot_of(std::uint32_t tag) {
  CONCLAVE_ASSERT(record_kinds_ < by_record_kind_.size());
  std::size_t at = tag & tag_mask_;
  while (by_record_kind_[at].is_used && by_record_kind_[at].tag != tag) at = (at + 1) & tag_mask_;
  return by_record_kind_[at];
}

const ObserverList::Observers& ObserverList::find_readers(const RecordType& kind) {
  if (const Readers& known = slot_of(kind.tag); known.is_used) return known.observers;

  if (4 * ++record_kinds_ > by_record_kind_.size()) {
    tag_mask_ = 4 * by_record_kind_.size() - 1;
    for (Readers& readers : std::exchange(by_record_kind_, std::vector<Readers>(tag_mask_ + 1)))
      if (readers.is_used) slot_of(readers.tag) = std::move(readers);
  }

  Readers& readers = slot_of(kind.tag);
  readers = {.is_used = true, .tag = kind.tag};
  for (Observer* observer : of(EventKind::emitted))
    if (!is_routing_enabled || observer->reads_record(kind)) readers.observers.push_back(observer);
  return readers.observers;
}

}  // namespace conclave

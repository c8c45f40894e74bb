#include "protocols/gossip/seen_ids.hpp"

#include <algorithm>
#include <utility>

#include "core/random.hpp"

namespace conclave {

std::size_t SeenIds::Generation::position(const GossipId& id) const {
  const std::size_t mask = slots.size() - 1;
  std::size_t at = mix(id.sequence + (std::uint64_t{index(id.origin)} << 40)) & mask;
  while (slots[at].origin != kNobody && slots[at] != id) at = (at + 1) & mask;
  return at;
}

void SeenIds::Generation::insert(const GossipId& id) {
  if (4 * (std::size_t{size} + 1) > 3 * slots.size()) {
    const std::size_t capacity = std::max<std::size_t>(4, 2 * slots.size());
    for (const GossipId& kept : std::exchange(slots, std::vector<GossipId>(capacity)))
      if (kept.origin != kNobody) slots[position(kept)] = kept;
  }

  slots[position(id)] = id;
  size++;
}

bool SeenIds::below_floor(const GossipId& id) const {
  const auto floor = floors_.find(id.origin);
  return floor != floors_.end() && id.sequence <= floor->second;
}

void SeenIds::insert(const GossipId& id, Time now) {
  if (current_.size > 0 && (now - current_since_ >= lifetime_ || current_.size >= kGenerationMax)) {
    for (const GossipId& old : previous_.slots) {
      if (old.origin == kNobody) continue;
      std::uint64_t& floor = floors_[old.origin];
      floor = std::max(floor, old.sequence);
    }
    previous_ = std::exchange(current_, {});
  }

  if (current_.size == 0) current_since_ = now;
  current_.insert(id);
}

}  // namespace conclave

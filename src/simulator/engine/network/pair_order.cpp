#include "simulator/engine/network/pair_order.hpp"

#include "core/assert.hpp"

namespace conclave {

namespace {

/// Removes the obsolete items only when the list is full, which keeps the cost for each item constant.
template <class Item, class IsObsolete>
void append_after_pruning(std::vector<Item>& list, Item item, const IsObsolete& is_obsolete) {
  if (list.size() == list.capacity()) {
    std::erase_if(list, is_obsolete);
    list.reserve(2 * list.size());
  }
  list.push_back(std::move(item));
}

}  // namespace

Time PairOrder::earliest_tail(AgentId to) const {
  const auto found = tails_.find(to);
  return found == tails_.end() ? kStartOfRun : found->second;
}

void PairOrder::record(const SlowCopy& copy) {
  CONCLAVE_ASSERT(copy.bytes > 0);
  Time& latest = tails_[copy.to];
  latest = std::max(latest, copy.tail);
  extend(copy.bytes, copy.until);
}

void PairOrder::defer(DeferredBroadcast&& broadcast) {
  extend(broadcast.bytes, broadcast.until);
  const Time departed = broadcast.id.departed;
  append_after_pruning(deferred_, std::move(broadcast),
                       [departed](const DeferredBroadcast& old) { return old.until <= departed; });
}

void PairOrder::extend(std::uint64_t bytes, Time until) {
  largest_ = std::max(largest_, bytes);
  until_ = std::max(until_, until);
}

void PostponedPairs::postpone(AgentId from, AgentId to, Time last_bit) {
  Time& latest = last_bits_[{to, from}];
  CONCLAVE_ASSERT(last_bit >= latest);
  latest = last_bit;
}

void PostponedPairs::release(AgentId from, AgentId to, Time now) {
  const auto latest = last_bits_.find({to, from});
  if (latest != last_bits_.end() && latest->second == now) last_bits_.erase(latest);
}

}  // namespace conclave

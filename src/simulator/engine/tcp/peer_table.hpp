// An agent's state for each of its peers.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/ids.hpp"

namespace conclave {

/// The position of the first item whose peer is not below `peer`. Unlike std::lower_bound, it has no branch to
/// mispredict, which matters because each burst needs several searches.
template <class Item, class PeerOf = std::identity>
std::ptrdiff_t position_of_peer(const std::vector<Item>& sorted, AgentId peer, PeerOf peer_of = {}) {
  if (sorted.empty()) return 0;
  const Item* first = sorted.data();
  for (std::size_t count = sorted.size(); count > 1; count -= count / 2)
    first += count / 2 * static_cast<std::size_t>(std::invoke(peer_of, first[count / 2 - 1]) < peer);
  return first - sorted.data() + (std::invoke(peer_of, *first) < peer ? 1 : 0);
}

/// The peers are sorted in one array, so a search touches few cache lines. References to items stay valid.
template <class Item>
class PeerTable {
 public:
  bool empty() const { return peers_.empty(); }
  std::size_t size() const { return peers_.size(); }
  /// The peer with the lowest id. Requires one.
  AgentId first() const { return peers_.front(); }

  /// Returns the peer's item, or null if it has none.
  Item* find(AgentId peer) const {
    const std::ptrdiff_t at = position(peer);
    return at < std::ssize(peers_) && peers_[at] == peer ? items_[at].get() : nullptr;
  }
  /// Requires that the peer has no item.
  Item& add(AgentId peer, Item item) {
    CONCLAVE_ASSERT(!find(peer));
    const std::ptrdiff_t at = position(peer);
    peers_.insert(peers_.begin() + at, peer);
    return **items_.insert(items_.begin() + at, std::make_unique<Item>(std::move(item)));
  }
  /// Requires that the peer has an item.
  void erase(AgentId peer) {
    CONCLAVE_ASSERT(find(peer));
    const std::ptrdiff_t at = position(peer);
    peers_.erase(peers_.begin() + at);
    items_.erase(items_.begin() + at);
  }
  /// Calls visit(peer, item) in the order of the ids. It may change the items.
  template <class Visit>
  void each(const Visit& visit) const {
    for (std::size_t i = 0; i < peers_.size(); i++) visit(peers_[i], *items_[i]);
  }

 private:
  std::ptrdiff_t position(AgentId peer) const { return position_of_peer(peers_, peer); }

  std::vector<AgentId> peers_;
  std::vector<std::unique_ptr<Item>> items_;
};

}  // namespace conclave

#include "protocols/gossip/peers.hpp"

#include <algorithm>
#include <utility>

#include "core/roster.hpp"

namespace conclave {

GossipPeers::GossipPeers(const Deployment& deployment)
    : overlay_(overlay_of(deployment.roster, deployment.self)),
      group_(deployment.group.agents),
      self_(deployment.self) {
  if (overlay_) neighbours_ = overlay_->neighbours(self_);
}

std::uint32_t GossipPeers::position(AgentId id) const {
  if (!overlay_) return !group_.contains(id) || id == self_ ? size() : group_.rank(id) - (id > self_ ? 1 : 0);
  const auto found = std::lower_bound(neighbours_.begin(), neighbours_.end(), id);
  return found != neighbours_.end() && *found == id ? static_cast<std::uint32_t>(found - neighbours_.begin()) : size();
}

Recipients GossipPeers::all_except(AgentId excluded) const {
  if (!overlay_ && position(excluded) == size()) return Recipients::range(group_);

  std::vector<AgentId> peers;
  peers.reserve(size());
  for (std::uint32_t i = 0; i < size(); i++)
    if ((*this)[i] != excluded) peers.push_back((*this)[i]);
  return Recipients::list(std::move(peers));
}

// Floyd's algorithm draws `count` random numbers, however many peers there are.
std::vector<AgentId> GossipPeers::sample(std::uint32_t count, Random& random, AgentId excluded) const {
  const std::uint32_t skipped = position(excluded);
  const std::uint32_t candidates = size() - (skipped < size() ? 1 : 0);
  const auto candidate = [&](std::uint64_t rank) { return (*this)[rank + (rank >= skipped ? 1 : 0)]; };

  std::vector<AgentId> chosen;
  chosen.reserve(std::min(count, candidates));
  for (std::uint32_t last = candidates - std::min(count, candidates); last < candidates; last++) {
    const AgentId peer = candidate(random.below(last + 1));
    const auto place = std::lower_bound(chosen.begin(), chosen.end(), peer);
    if (place != chosen.end() && *place == peer) {
      chosen.push_back(candidate(last));
    } else {
      chosen.insert(place, peer);
    }
  }
  return chosen;
}

}  // namespace conclave

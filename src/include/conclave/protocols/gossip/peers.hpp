// The agents among which a dissemination layer works.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "core/component.hpp"
#include "core/outbox.hpp"
#include "core/overlay.hpp"

namespace conclave {

/// The members are the agents of the overlay, and an agent's peers are its neighbours. Without an overlay, the members
/// are the agent's group, and all other members are its peers.
class GossipPeers {
 public:
  explicit GossipPeers(const Deployment& deployment);

  /// Returns null if the group has no overlay.
  const Overlay* overlay() const { return overlay_; }
  /// The groups of the members, in ascending order.
  std::span<const AgentRange> groups() const { return overlay_ ? overlay_->groups() : std::span(&group_, 1); }
  std::uint32_t members() const { return overlay_ ? overlay_->size() : group_.count; }
  bool is_member(AgentId id) const { return group_.contains(id) || (overlay_ && overlay_->contains(id)); }

  /// The number of peers.
  std::uint32_t size() const { return overlay_ ? static_cast<std::uint32_t>(neighbours_.size()) : group_.count - 1; }
  /// Peers are in ascending order. Requires position < size().
  AgentId operator[](std::size_t position) const {
    return overlay_ ? neighbours_[position] : group_[position + (position >= group_.rank(self_) ? 1 : 0)];
  }
  /// The position of a peer; size() for any other agent.
  std::uint32_t position(AgentId id) const;

  /// All peers except `excluded`, which may be kNobody.
  Recipients all_except(AgentId excluded) const;
  /// Returns `count` distinct peers other than `excluded`, sampled uniformly, in ascending order. Returns all of them
  /// if there are fewer.
  std::vector<AgentId> sample(std::uint32_t count, Random& random, AgentId excluded = kNobody) const;

 private:
  const Overlay* overlay_;
  std::span<const AgentId> neighbours_;
  AgentRange group_;
  AgentId self_;
};

}  // namespace conclave

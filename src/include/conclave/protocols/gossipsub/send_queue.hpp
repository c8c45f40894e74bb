// Copies of large messages that wait for the agent's link.
//
// In libp2p, a message to one peer does not wait behind the copies for all others, because each has a connection.
// Without TCP the link is a single queue, so the layer keeps large copies until it is nearly idle, and control messages
// and small messages overtake them. With `withdraw_copies` it does so under TCP too, so that copies can be removed.
#pragma once

#include <cstdint>
#include <vector>

#include "core/estimate.hpp"
#include "protocols/gossip/dissemination.hpp"

namespace conclave {

/// The size of a publication without the envelope and the network's header.
std::uint64_t publication_bytes(const GossipCopy& copy);
/// The size of the inner protocol's message alone.
std::uint64_t data_bytes(const GossipCopy& copy);

class GossipSubSendQueue {
 public:
  /// Messages in the queue. Beyond this, the oldest is handed to the link and can no longer be withdrawn.
  static constexpr std::size_t kMessagesMax = 1024;

  explicit GossipSubSendQueue(const PathEstimate& path);

  bool empty() const { return waiting_.empty(); }
  bool full() const { return waiting_.size() == kMessagesMax; }
  /// True if the link can take these copies now, so that they need not be queued.
  bool has_room(const View& view, const GossipCopy& copy, std::size_t copies) const;
  /// Queues a copy for each receiver, in their order.
  void push(const GossipCopy& copy, std::vector<AgentId> receivers, Outbox& out);
  bool holds(const GossipId& id, AgentId receiver) const;
  /// Returns the size of the removed copies.
  std::uint64_t withdraw(const GossipId& id, AgentId receiver);
  /// Hands the next few copies to the link; at least one if there is any.
  void release(Outbox& out);

 private:
  struct Waiting {
    GossipId id;
    GossipCopy copy;
    std::vector<AgentId> receivers;  ///< the next one is last
  };
  Duration transmission(const GossipCopy& copy) const;

  std::vector<Waiting> waiting_;  ///< oldest first
  Bandwidth bandwidth_;
  Duration batch_;  ///< link time that is handed over at once
};

}  // namespace conclave

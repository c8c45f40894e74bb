// Copies of large messages that wait for the agent's link.
//
// A message cannot be withdrawn once the link has it. So the layer keeps large copies until the link is nearly idle.
// An IDONTWANT can then still remove them, and control messages and small messages overtake them.
#pragma once

#include <cstdint>
#include <vector>

#include "core/estimate.hpp"
#include "protocols/gossip/dissemination.hpp"

namespace conclave {

/// The size of a publication without the envelope and the network's header.
std::uint64_t publication_bytes(const GossipCopy& copy);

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
  void withdraw(const GossipId& id, AgentId receiver);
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

// The events of dissemination layers. The outcome takes payload and control bytes from the engine's `sent` events.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "words/gossip/messages.hpp"

namespace conclave {

/// The agent has handed a broadcast to its dissemination layer.
struct GossipPublished : RecordOf<GossipPublished> {
  static constexpr std::string_view kName = "gossip_published";
  GossipId id;
  GossipAudience audience;
  std::string kind;  ///< The kind of the broadcast message.
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("audience", self.audience);
    field("kind", self.kind);
  }
};

/// The agent has received a publication for the first time, or for the first time since it lost its state.
struct GossipReceived : RecordOf<GossipReceived> {
  static constexpr std::string_view kName = "gossip_received";
  GossipId id;
  AgentId from = kNobody;  ///< the last hop
  std::uint32_t hops = 0;
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("from", self.from);
    field("hops", self.hops);
  }
};

/// The agent has discarded a copy of a publication that it already had.
struct GossipDuplicate : RecordOf<GossipDuplicate> {
  static constexpr std::string_view kName = "gossip_duplicate";
  GossipId id;
  static void fields(auto& self, auto& field) { field("id", self.id); }
};

/// The agent has stopped spreading a publication early, because its buffer is full.
struct GossipEvicted : RecordOf<GossipEvicted> {
  static constexpr std::string_view kName = "gossip_evicted";
  GossipId id;
  static void fields(auto& self, auto& field) { field("id", self.id); }
};

/// The agent has reached a fixed limit of its layer. GossipSub reports each limit at most once per heartbeat.
struct GossipLimitReached : RecordOf<GossipLimitReached> {
  static constexpr std::string_view kName = "gossip_limit_reached";
  std::string limit;
  static void fields(auto& self, auto& field) { field("limit", self.limit); }
};

/// The agent has discarded an envelope that is malformed, or that its claimed origin did not sign.
struct GossipRejected : RecordOf<GossipRejected> {
  static constexpr std::string_view kName = "gossip_rejected";
  AgentId from = kNobody;
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("from", self.from);
    field("reason", self.reason);
  }
};

}  // namespace conclave

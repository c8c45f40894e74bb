// The control messages and events of GossipSub. Envelopes, IHAVE and IWANT are in words/gossip/messages.hpp.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"
#include "words/gossip/messages.hpp"

namespace conclave {

/// The sender has the receiver in its mesh, or wants it back there. It is also the keep-alive probe of a silent link.
struct GossipSubGraft : RecordOf<GossipSubGraft> {
  static constexpr std::string_view kName = "gossipsub_graft";
  static void fields(auto& /*self*/, auto& /*field*/) {}
};

/// Accepts a GRAFT. It stands for the transport's acknowledgement, and is not in the specification.
struct GossipSubGraftAck : RecordOf<GossipSubGraftAck> {
  static constexpr std::string_view kName = "gossipsub_graft_ack";
  static void fields(auto& /*self*/, auto& /*field*/) {}
};

/// Ends a mesh link, or rejects a GRAFT.
struct GossipSubPrune : RecordOf<GossipSubPrune> {
  static constexpr std::string_view kName = "gossipsub_prune";
  Duration backoff{};  ///< The time for which the receiver must not graft the sender.
  static void fields(auto& self, auto& field) { field("backoff", self.backoff); }
};

/// The sender has this publication and needs no copy.
struct GossipSubIDontWant : RecordOf<GossipSubIDontWant> {
  static constexpr std::string_view kName = "gossipsub_idontwant";
  GossipId id;
  static void fields(auto& self, auto& field) { field("id", self.id); }
};

/// Event: the agent's mesh at the end of a heartbeat, if it has changed since the previous one.
struct GossipSubMeshChanged : RecordOf<GossipSubMeshChanged> {
  static constexpr std::string_view kName = "gossipsub_mesh";
  std::vector<AgentId> peers;
  static void fields(auto& self, auto& field) { field("peers", self.peers); }
};

/// Event: a peer has left the agent's mesh because it answered no probe.
struct GossipSubPeerLost : RecordOf<GossipSubPeerLost> {
  static constexpr std::string_view kName = "gossipsub_peer_lost";
  AgentId peer = kNobody;
  static void fields(auto& self, auto& field) { field("peer", self.peer); }
};

/// Event: a copy for `peer`, or one from it, was dropped because of a limit of a queue.
struct GossipSubDropped : RecordOf<GossipSubDropped> {
  static constexpr std::string_view kName = "gossipsub_dropped";
  GossipId id;
  AgentId peer = kNobody;
  std::string limit;
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("peer", self.peer);
    field("limit", self.limit);
  }
};

}  // namespace conclave

// The mesh of one peer: the neighbours to which it forwards whole messages.
//
// libp2p removes a peer from the mesh when its connection breaks. The simulated network has no connections, so a link
// that has been silent for `keep_alive` is probed with a GRAFT at each heartbeat. The answer is an acknowledgement or a
// PRUNE, which also repairs a link that only one side knows after a loss or a restart. A peer that does not answer is
// lost. Lost peers are redialled, so that the meshes on the two sides of a partition join again.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "protocols/gossipsub/options.hpp"

namespace conclave {

class GossipSubMesh {
 public:
  /// What the mesh borrows during one step.
  struct Context {
    const View& view;
    const GossipSubOptions& options;
    const GossipPeers& peers;
    Random& random;
    Outbox& out;
  };
  struct Link {
    AgentId peer;
    std::uint32_t silent;  ///< heartbeats since the peer last showed that it has this link
    bool outbound;         ///< this agent dialled the connection
  };

  /// In ascending order of the peers.
  std::span<const Link> links() const { return links_; }
  bool contains(AgentId peer) const;

  /// Notes that the peer has sent a message that only mesh peers get. Does nothing if the peer is not in the mesh.
  void heard(AgentId peer) {
    for (Link& link : links_)
      if (link.peer == peer) link.silent = 0;
  }
  /// Handles a GRAFT or its acknowledgement. Returns true if the peer is then in the mesh, and otherwise sends PRUNE.
  bool admit(const Context& context, AgentId peer);
  void on_prune(const Context& context, AgentId peer, Duration backoff);

  /// Grafts peers if the mesh is too small or has too few outbound links.
  void fill(const Context& context);
  /// Runs at each heartbeat. It probes silent links, prunes an oversized mesh, and calls fill().
  void maintain(const Context& context);
  /// Probes all links at once after a restart with state, because their peers may have removed them.
  void reconnect(const Context& context);

 private:
  void probe(const Context& context);
  void lose(const Context& context, AgentId peer);
  void prune_excess(const Context& context);
  void send_prune(const Context& context, std::vector<AgentId> pruned);
  void back_off(AgentId peer, Time until);
  bool backs_off(AgentId peer, Time time) const;
  void add(const Context& context, AgentId peer, std::uint32_t silent);
  void graft(const Context& context, std::size_t count, bool outbound_only, std::vector<AgentId>& grafted);

  std::vector<Link> links_;
  std::vector<AgentId> lost_;         ///< oldest first; at most `d_high`
  std::map<AgentId, Time> backoffs_;  ///< at most one entry per neighbour
  std::uint32_t since_redial_ = 0;    ///< in heartbeats
  bool changed_ = false;              ///< since the last `gossipsub_mesh` event
};

}  // namespace conclave

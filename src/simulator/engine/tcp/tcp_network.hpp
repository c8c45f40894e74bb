// The state of `network.transport: tcp` in one simulation. An agent's events touch only its own endpoint.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "core/link_rule.hpp"
#include "simulator/engine/simulation.hpp"
#include "simulator/engine/tcp/burst_queue.hpp"
#include "simulator/engine/tcp/connection.hpp"
#include "simulator/engine/tcp/core_links.hpp"
#include "simulator/engine/tcp/direct_horizons.hpp"
#include "simulator/engine/tcp/direct_sends.hpp"
#include "simulator/engine/tcp/long_bursts.hpp"
#include "simulator/engine/tcp/peer_table.hpp"
#include "simulator/engine/tcp/reassembly.hpp"
#include "simulator/engine/tcp/recent_loss.hpp"

namespace conclave {

/// The route from one agent to another.
struct TcpPath {
  Duration latency{};
  Duration back{};  ///< the latency of acknowledgements
  std::span<const CoreHop> hops{};
  /// The rate of a link that is slower than the sender's and that connections do not share; instant if there is none.
  SerialisationRate pace{};
  bool local = false;  ///< both agents are on one host

  Duration round_trip() const { return latency + back; }
};

struct TcpSocket {
  TcpConnection connection;
  std::uint64_t id;
  std::uint32_t receiver_outages;
  Time reset_at;  ///< when the sender learns of the receiver's next outage
  Time opened;
  Time left{};                 ///< when the latest burst has passed the sender's link
  Time held_until{};           ///< the next burst may not pass the sender's link earlier, so that none overtakes
  Time clear_at{};             ///< a message that is sent from then on cannot overtake a burst at the receiver
  Time timer_queued = kNever;  ///< the time of the earliest queued event of the socket's timer
  std::uint64_t adopted = 0;   ///< the socket has taken over the direct messages with lower numbers
  FaultSources lost_to{};      ///< the faults that caused the latest loss of a segment
  std::uint8_t priority = 0;
};

/// The state that a receiver keeps for a peer whose bursts have reached it.
struct TcpSender {
  AgentId id;              ///< The key of the connection; see TcpTransport::key_of().
  bool connected = false;  ///< the peer is connected to the receiver's present process
  Time last_delivery{};    ///< the time of the peer's last delivery, which may lie in the future
};

struct TcpEndpoint {
  TcpEndpoint(QueueDiscipline discipline, bool has_priorities)
      : uplink(discipline, has_priorities), downlink(discipline) {}

  DirectSends direct;
  DirectSends crossing;  ///< the direct messages to peers behind core links
  LongBursts long_bursts;
  /// The acknowledgements that a connection has adopted before their time was known, by message and peer.
  std::map<std::pair<std::uint64_t, AgentId>, Burst> adopted_early;
  /// The peers whose direct messages a socket has adopted because the peer's host was about to go down.
  std::set<AgentId> adopted_before_outage;
  /// A link fault has held back a burst that no socket keeps later messages behind, so these must be bursts too.
  bool has_stragglers = false;
  PeerTable<TcpSocket> sockets;  ///< the socket of each key, except those that are in their initial state
  std::uint64_t bursts = 0;      ///< how many numbers bursts and sockets have taken so far
  /// The end of the last step that sent. Its messages are in the send buffers from its start, so nothing leaves
  /// earlier.
  Time written_at{};
  BurstQueue uplink;
  BurstQueue downlink;             ///< this queue is unused if one link carries both directions
  std::vector<TcpSender> senders;  ///< the senders are sorted by id
  Time restarted{};                ///< when the present process began
  /// True if a crash or a restart can lose its queue. Receivers then read `emptied`, under the network's lock.
  bool may_lose_unsent = false;
  /// The time of each crash or restart that has lost the queue, by the number of the last burst before it.
  std::map<std::uint64_t, Time> emptied{};
  std::map<std::uint64_t, AgentId> transfer_keys{};  ///< The connection of each running transfer, by its number.
  RecentSegmentLoss excess_loss{};
  /// The incoming connections that have lost a burst in a queue, by sender and connection.
  std::map<std::pair<AgentId, std::uint64_t>, Reassembly> reassemblies{};
};

class TcpNetwork {
 public:
  /// A copy that bypasses its connection, and has passed its last core link.
  struct Crossed {
    AgentId from;
    AgentId to;
    std::uint64_t message;
    std::uint64_t burst;
    Time arrives;  ///< When its first segment reaches the receiver's link.
  };

  /// Borrows the simulation. Requires its routes, destinations, outages and link faults.
  explicit TcpNetwork(Simulation& simulation);

  /// Call it once before the run, when the simulation has its agents.
  void find_horizons();

  TcpEndpoint& endpoint(AgentId id) { return endpoints_[index(id)]; }
  TcpCoreLinks& core() { return core_; }
  /// Throws PlatformError if a direction has no route.
  TcpPath path(const Agent& from, AgentId to);

  /// Thin messages from and to this agent may bypass their connections if they are acknowledged before this time; see
  /// direct_sends.hpp.
  Time horizon(AgentId id) const { return allows_direct_ ? horizons_.of(id) : kStartOfRun; }
  Time earliest_horizon(AgentRange agents) const { return horizons_.earliest_of(agents); }
  /// True if results depend on which sockets exist, and on the numbers of their bursts. Link rules sample by these
  /// numbers, and a host that is down refuses only a new socket. A direct message must then leave both as a burst does.
  bool mirrors_sockets() const { return mirrors_sockets_; }
  /// True if all copies of the agent's broadcasts take the same time on each link.
  bool uniform_from(const Agent& from) const;
  /// Requires uniform_from() for some agent.
  Duration longest_round_trip() const { return longest_round_trip_; }

  /// True if the host has one agent, and an access link at which only that agent queues.
  bool has_own_link(std::uint32_t host) const {
    const RouteTable& routes = simulation_.topology.routes;
    return tenants_[host] == 1 && routes.has_access_link(host) && !routes.has_card(host);
  }

  /// Tells the sender that a burst has passed its last core link, and that its times are those at the receiver's link.
  /// Both functions require that no agent is running.
  void note_crossed(const Burst& burst, TcpScheduler& scheduler);
  void note_crossed(const Crossed& copy, TcpScheduler& scheduler);

  /// A crash at this time loses the agent's bursts so far that have not left. Both functions are thread-safe.
  void note_emptied(AgentId id, Time at);
  /// True if a burst that arrives now was lost in that way. A crash counts only after the lookahead.
  bool was_emptied(const Burst& burst, Time now);

  /// The number of sockets. Requires that no agent is running.
  std::uint64_t connections() const;
  /// Counts what is left in the connections at the end of the run, and the waits at core links.
  void conclude(TcpMetrics& metrics) const;

  // How long link rules and retransmissions have delayed a message, for the trace. Thread-safe.
  void note_fate(const CopyId& id, AgentId to, const Fate& fate);
  Fate take_fate(const CopyId& id, AgentId to);

 private:
  Simulation& simulation_;
  std::vector<TcpEndpoint> endpoints_;
  TcpCoreLinks core_;
  const bool allows_direct_;
  const bool mirrors_sockets_;
  DirectHorizons horizons_;
  std::vector<std::uint32_t> tenants_;  ///< the number of agents on each host
  bool equal_downlinks_ = true;
  Duration longest_round_trip_{};
  std::mutex mutex_;
  std::map<std::tuple<AgentId, std::uint64_t, std::uint32_t, AgentId>, Fate> fates_;
};

}  // namespace conclave

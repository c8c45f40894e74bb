// The state of `network.transport: tcp` in one simulation. An agent's events touch only its own endpoint.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <mutex>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "core/link_rule.hpp"
#include "engine/simulation.hpp"
#include "engine/tcp/burst_queue.hpp"
#include "engine/tcp/connection.hpp"
#include "engine/tcp/core_links.hpp"
#include "engine/tcp/direct_sends.hpp"
#include "engine/tcp/peer_table.hpp"

namespace conclave {

/// The route from one agent to another.
struct TcpPath {
  Duration latency{};
  Duration back{};  ///< the latency of acknowledgements
  std::span<const CoreHop> hops{};
  /// Of a link that is slower than the sender's and that connections do not share; instant if there is none.
  SerialisationRate pace{};
  bool local = false;  ///< both are on one host

  Duration round_trip() const { return latency + back; }
};

struct TcpSocket {
  TcpConnection connection;
  std::uint64_t id;
  std::uint32_t receiver_outages;
  Time reset_at;  ///< when the sender learns of the receiver's next outage
  Time opened;
  Time held_until{};           ///< the next burst may not pass the sender's link earlier, so that none overtakes
  Time clear_at{};             ///< a message that is sent from then on cannot overtake a burst at the receiver
  Time timer_queued = kNever;  ///< the earliest event of its timer
  std::uint64_t adopted = 0;   ///< it has taken over the direct messages with lower numbers
  FaultSources lost_to{};      ///< of its latest lost segment
};

/// What a receiver keeps of a peer whose bursts have reached it.
struct TcpSender {
  AgentId id;
  bool connected = false;  ///< to the receiver's present process
  Time last_delivery{};    ///< which may still be to come
};

struct TcpEndpoint {
  explicit TcpEndpoint(QueueDiscipline discipline) : uplink(discipline), downlink(discipline) {}

  DirectSends direct;
  DirectSends crossing;  ///< to the peers behind core links
  /// By message and peer: the acknowledgements that a connection has adopted before their time was known.
  std::map<std::pair<std::uint64_t, AgentId>, Burst> adopted_early;
  /// A link fault has held back a burst that no socket keeps later messages behind, so these must be bursts too.
  bool has_stragglers = false;
  PeerTable<TcpSocket> sockets;  ///< by peer; those in their initial state are left out
  std::uint64_t bursts = 0;      ///< numbers taken so far, for bursts and sockets
  /// The end of the last step that sent. Its messages are in the send buffers from its start, so nothing leaves
  /// earlier.
  Time written_at{};
  BurstQueue uplink;
  BurstQueue downlink;                      ///< unused if one link carries both directions
  std::vector<TcpSender> senders;           ///< sorted by id
  Time restarted{};                         ///< when the present process began
  std::map<std::uint64_t, Time> emptied{};  ///< by the last burst before it: when a crash has lost its queue
};

class TcpNetwork {
 public:
  /// Borrows the simulation. Requires its routes, destinations, outages and link faults.
  explicit TcpNetwork(Simulation& simulation);

  TcpEndpoint& endpoint(AgentId id) { return endpoints_[index(id)]; }
  TcpCoreLinks& core() { return core_; }
  /// Throws PlatformError if a direction has no route.
  TcpPath path(const Agent& from, AgentId to);

  /// True if thin messages from and to this agent may bypass their connections; see direct_sends.hpp.
  bool allows_direct(AgentId id) const { return allows_direct_ && !std::ranges::binary_search(excluded_, id); }
  /// True if that holds for all these receivers, and their copies take the same time on each link.
  bool uniform_from(const Agent& from, AgentRange to) const;
  /// Requires uniform_from() for some agent.
  Duration longest_round_trip() const { return longest_round_trip_; }

  /// Called by the last core link of a bypassing burst, while no agent runs. The burst's `head` is at its receiver.
  void note_crossed(const Burst& burst, TcpScheduler& scheduler);

  /// Counts what is left in the connections at the end of the run.
  void conclude(TcpMetrics& metrics) const;

  // How long link rules and retransmissions have delayed a message, for the trace. Thread-safe.
  void note_fate(const CopyId& id, AgentId to, const Fate& fate);
  Fate take_fate(const CopyId& id, AgentId to);

 private:
  Simulation& simulation_;
  std::vector<TcpEndpoint> endpoints_;
  TcpCoreLinks core_;
  const bool allows_direct_;
  std::vector<AgentId> excluded_;       ///< sorted: those whose connections may be reset, or whose link slows down
  std::vector<std::uint32_t> tenants_;  ///< by host: its number of agents
  bool equal_downlinks_ = true;
  Duration longest_round_trip_{};
  std::mutex mutex_;
  std::map<std::tuple<AgentId, std::uint64_t, std::uint32_t, AgentId>, Fate> fates_;
};

}  // namespace conclave

// `network.transport: tcp` at the agents: how a message becomes bursts, and how these pass the access links.
//
//   step ─► send buffer ─► window ─► uplink ─► core links ─► downlink ─► delivery, in order
//                            ▲                                  │
//                            └── acknowledgement, and a report ─┘
//                                when the agent reads the message
//
// Every event of one agent causes events at another only after the latency between them, so both executors can run it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "simulator/engine/departure.hpp"
#include "simulator/engine/handover.hpp"
#include "simulator/engine/tcp/burst_store.hpp"
#include "simulator/engine/tcp/segment_batch.hpp"
#include "simulator/engine/tcp/tcp_network.hpp"

namespace conclave {

/// The operations that an executor provides to the transport.
class TcpDriver : public TcpScheduler {
 public:
  /// Sends a message as the message model does.
  virtual void launch(Agent& from, const Departure& departure) = 0;
  /// Delivers a message to the running agent now, or drops it if `lost` is set.
  virtual void deliver(Agent& to, const Carried& message, std::optional<DropReason> lost) = 0;
  /// Delivers a message, and calls TcpTransport::report_read() when the agent processes it.
  virtual void deliver_awaited(Agent& to, const Carried& message) = 0;

 protected:
  TcpDriver() = default;
  ~TcpDriver() = default;
};

/// Each thread of an executor has one instance. The state of the run is in the shared TcpNetwork.
class TcpTransport final : private ConnectionsView {
 public:
  /// Borrows all three. Requires `simulation.network.tcp`.
  TcpTransport(Simulation& simulation, TcpDriver& driver, Metrics& metrics)
      : simulation_(simulation), network_(*simulation.network.tcp), driver_(driver), metrics_(metrics) {}

  /// Lets broadcasts travel as batches, which it appends to this list. It borrows the list.
  void collect_batches(std::vector<SegmentBatch>& batches) { batches_ = &batches; }

  /// The bytes of a message on the wire, if it is sent alone.
  std::uint64_t bytes_on_wire(const Record& body, std::uint64_t payload) const;
  /// `payload` is the size without any header.
  void send(Time now, Agent& from, const Departure& departure, std::uint64_t payload);
  /// Sends the payload `departure.bytes` to one agent, on a connection that carries nothing else meanwhile.
  void send_transfer(Time now, Agent& from, const Departure& departure);
  /// Frees the connection of the transfer with this number, and closes it unless the transfer `has_arrived`.
  void end_transfer(Time now, Agent& from, std::uint64_t number, bool has_arrived);
  /// Takes over a direct copy that arrives now, but would wait for its receiver's link until a limit or an outage.
  void receive_as_burst(Time now, Agent& to, const Carried& message, std::uint64_t bytes);
  /// Handles a TCP event at an agent.
  void handle(const QueueEntry& entry, Burst&& burst);
  /// Reports to the sender that the agent has read an awaited message, which opens the receive window.
  void report_read(Time now, const Agent& agent, const Carried& message);
  /// Called when the agent's host goes down.
  void stop(Time now, Agent& agent);
  /// Called when the agent's process crashes. Drops the data that have not left by `at`.
  void lose_unsent(Time now, Agent& agent, Time at);
  /// Called when the agent's process ends. Drops the messages that it still holds because a send buffer was full.
  void lose_unbuffered(Time now, Agent& agent, const FaultSources& crash);
  /// Inspects a record emitted by a step that begins now. If it reports a restart, the agent's connections are reset
  /// immediately, so that connections which peers open during that first step survive.
  void observe(Time now, Agent& agent, const Record& emitted);
  /// The agent's view of its connections, valid until the next call.
  const ConnectionsView* view(Time now, const Agent& agent) {
    now_ = now;
    viewer_ = agent.id;
    return this;
  }

 private:
  /// A step's message, while its copies are sent.
  struct Outgoing {
    Agent& from;
    const Departure& departure;
    std::uint64_t payload;
    std::uint32_t copies;
    bool datagram;
    bool sampled;  ///< the receiver reports when it reads the message, even if the message is thin
    std::uint8_t priority = 0;
    std::uint32_t channel = 0;  ///< See Burst::channel.
  };
  /// The data in flight to one peer that have bypassed the connection.
  struct DirectFlight {
    std::uint64_t segments = 0;
    std::uint64_t bytes = 0;
  };
  /// A copy that could bypass its connection.
  struct DirectCopy {
    AgentId to;
    const TcpSocket* socket;  ///< the socket is null if the peer has none
    bool follows_direct;      ///< an earlier direct message to this peer is in flight
    Time leaves;
    Duration latency;
    Duration round_trip;
  };
  /// How the latest batch with a receiver in a zone reaches that zone.
  struct BatchZone {
    AgentId from = kNobody;
    std::uint64_t message = 0;
    std::size_t route = 0;  ///< The position among the routes of the batch.
    Duration until_first_hop{};
    bool is_paced = false;  ///< A fat pipe slows the route, so its copies need their connections.
  };
  /// How a burst has passed the receiver's link.
  struct Reception {
    Time acknowledged;
    Duration waited{};
    bool ends_with_link = false;  ///< the link never had to wait for a segment of the burst
  };

  std::uint64_t unsent_bytes(AgentId peer) const override;
  Duration window_wait(AgentId peer) const override;
  std::uint64_t unacknowledged_bytes(AgentId peer) const override;
  double excess_loss() const override;
  /// Calls visit(connection) for each open connection that carries the viewer's messages to this peer.
  template <class Visit>
  void each_connection_to(AgentId peer, const Visit& visit) const;

  /// The key under which an agent keeps a connection with a peer. In channel 0 it is the peer itself.
  AgentId key_of(AgentId peer, std::uint32_t channel) const { return agent(index(peer) + channel * agents_); }
  AgentId peer_of(AgentId key) const { return index(key) < agents_ ? key : agent(index(key) % agents_); }
  std::uint32_t channel_of(AgentId key) const { return index(key) < agents_ ? 0 : index(key) / agents_; }
  std::uint8_t priority_of(const Record& body) const;
  void report_read(const Agent& agent, const CopyId& message, std::uint32_t channel);

  // direct_path.cpp
  bool may_go_directly(const Outgoing& message);
  bool ends_before(Time horizon, const Outgoing& message, std::uint32_t copies, Duration round_trip,
                   SerialisationRate down) const;
  bool may_bypass(const Outgoing& message, const TcpSocket* socket, std::uint64_t segments) const;
  bool bypass_range(const Outgoing& message);
  bool take_numbers(const Outgoing& message, const DirectCopy& copy, std::uint64_t& bursts) const;
  bool take_numbers_of_range(const Outgoing& message);
  bool broadcast_directly(const Outgoing& message);
  bool send_directly(const Outgoing& message, AgentId to, const TcpPath& path, bool follows);
  bool bypass_one(const Outgoing& message, AgentId to, const TcpPath& path, bool follows);
  bool cross_directly(const Outgoing& message, AgentId to, const TcpPath& path);
  /// Calls visit(copies, time of the acknowledgement) for each unacknowledged direct message to `to` that the socket
  /// has not adopted. `socket` may be null.
  template <class Visit>
  void each_direct_in_flight(const Agent& from, AgentId to, Duration round_trip, const TcpSocket* socket,
                             Visit&& visit) const;
  DirectFlight direct_flight(const Agent& from, AgentId to, Duration round_trip, const TcpSocket* socket) const;
  DirectFlight direct_flight(const Agent& from, AgentId to, const TcpSocket* socket) const;
  void adopt_direct(const Agent& from, AgentId to, const TcpPath& path, TcpSocket& socket, std::uint64_t number);

  // batch_sending.cpp
  bool may_send_as_batch(const Outgoing& message) const;
  void send_as_batch(const Outgoing& message);
  const BatchZone* find_batch_zone(const Outgoing& message, AgentId to, SegmentBatch& batch);
  bool bypass_in_batch(const Outgoing& message, AgentId to, bool is_thin_for_all);
  void add_to_batch(const Outgoing& message, AgentId to, const BatchZone& zone, SegmentBatch& batch);

  // sender.cpp
  void send_copy(const Outgoing& message, AgentId to, const TcpPath& path);
  TcpSocket* open(Agent& from, AgentId key, const TcpPath& path, Time now);
  void adopt_before_outage(Agent& from, AgentId to, const TcpPath& path, std::uint64_t number);
  TcpSocket* find_live(Agent& from, AgentId key, Time now);
  void close(Agent& from, AgentId key, DropReason reason, std::uint64_t& counter);
  void empty_queue(Agent& agent, BurstQueue& queue);
  void close_all(Agent& agent);
  void deliver_later(Agent& from, AgentId to, std::vector<TcpMessage> messages, std::optional<DropReason> lost);
  void pump(Agent& from, AgentId key, TcpSocket& socket, bool local);
  void arm(const Agent& from, AgentId key, TcpSocket& socket);
  void on_acknowledgement(Agent& from, const Burst& burst);
  void on_reset(Agent& from, const Burst& reset);
  void on_read(Agent& from, AgentId key, std::uint64_t number);
  void continue_or_forget(Agent& from, AgentId key, TcpSocket& socket);
  void on_timer(Agent& from, AgentId key);
  void report_abandoned(Agent& from, AgentId to, std::uint64_t connection, DropReason reason);
  void depart(Agent& from, Burst&& burst, Time start);
  void depart_datagram(Agent& from, Burst&& burst, Time start, const TcpPath& path);
  void set_out(const Agent& from, Burst&& burst, const TcpPath& path, Duration delay, Time& held_until);

  // access_links.cpp
  BurstQueue& queue_of(const Agent& agent, bool outwards);
  void enter_uplink(Agent& from, Burst&& burst, bool local);
  void enter_downlink(Agent& to, Burst&& burst);
  void on_turn(Agent& agent, bool outwards);
  void ask_for_turn(const Agent& agent, bool outwards);
  void cross(Agent& agent, const BurstQueue::Grant& grant, Burst&& burst);
  void receive(Agent& to, Burst&& burst, Reception reception);
  void reassemble(Agent& to, Burst& burst);
  void on_abandoned(Agent& to, const Burst& report);
  void drop_if_abandoned(Agent& to, Reassembly& reassembly);
  void on_delivery(Agent& to, const Burst& burst);
  bool was_for_earlier_process(const Agent& to, const TcpMessage& message);

  TcpMetrics& counters() { return metrics_.tcp ? *metrics_.tcp : metrics_.tcp.emplace(); }
  /// When the agent can next put bytes on its link.
  Time sending_time(const Agent& from) { return std::max(now_, network_.endpoint(from.id).written_at); }
  /// Records how long one of a message's copies has waited for its sender's link, which it enters at `start`. The
  /// figures count no wait beyond `stop_at`.
  void note_wait(Agent& from, std::uint32_t copies, Time sent, Time start) const {
    from.sending.waited += (start - sent) / copies;
    from.copies_waited.add(std::min(start, simulation_.ending.stop_at()) - sent);
  }
  bool is_local(const Agent& agent, AgentId other) const {
    return simulation_.topology.destinations[index(other)].host == agent.host;
  }

  Simulation& simulation_;
  TcpNetwork& network_;
  TcpDriver& driver_;
  Metrics& metrics_;
  const std::uint32_t agents_ = simulation_.scenario.roster.size();
  Time now_;
  AgentId viewer_{};
  std::vector<SegmentBatch>* batches_ = nullptr;  ///< It is null if the executor takes no batches.
  std::vector<BatchZone> batch_zones_;            ///< The index is the zone.
};

}  // namespace conclave

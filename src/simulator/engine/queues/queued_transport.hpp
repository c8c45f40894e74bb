// The way of a message whose times are not known when it is sent, as far as it lies at the agents.
//
//   step ─► the sender's own link ─► shared links (shared_links.hpp) ─► the receiver's own link ─► inbox
//
// A packet reserves its time on the sender's own link at once, unless other messages wait there, priorities could
// reorder it, or a crash could lose it. If its sender meets no shared queue, it then needs no parcel
// (network/wire.hpp). Larger messages and transfers take turns at every link, in pieces.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "simulator/engine/handover.hpp"
#include "simulator/engine/queues/agent_queues.hpp"
#include "simulator/engine/queues/parcel_store.hpp"
#include "simulator/engine/queues/shared_links.hpp"

namespace conclave {

/// The operations that an executor provides to a QueuedTransport.
class QueueDriver {
 public:
  /// Schedules the arrival_entry() of a parcel. It must be at least the lookahead away, or for the running agent.
  virtual void post(LinkParcel&& parcel) = 0;
  virtual void post_to_links(LinkParcel&& parcel) = 0;
  virtual void post_to_links(const SenderStop& stop) = 0;
  /// Schedules an event without a parcel for the running agent.
  virtual void remind(const QueueEntry& entry) = 0;
  /// Sends a message that needs no parcel.
  virtual void launch(Agent& from, const Departure& departure) = 0;
  /// The last bit of a packet reaches the running agent's link now.
  virtual void receive(Agent& to, const Carried& message, std::uint64_t bytes, Feed feed,
                       std::optional<DropReason> lost) = 0;
  /// Delivers a message or a transfer to the running agent now, or drops it if `lost` is set.
  virtual void hand_over(Agent& to, const Carried& message, std::optional<DropReason> lost) = 0;

 protected:
  QueueDriver() = default;
  ~QueueDriver() = default;
};

/// Gives the network its shared links, and marks the agents that always need a QueuedTransport. Requires the agents.
void prepare_queues(Simulation& simulation);

/// Each thread of an executor has one instance, which serves the same agents throughout a run.
class QueuedTransport {
 public:
  /// Borrows all four. Requires prepare_queues().
  QueuedTransport(Simulation& simulation, QueueDriver& driver, Metrics& metrics, TrunkCrossings& crossings);

  /// Looks up the routes of a message. If it may not reserve its sender's link, this queues it and returns true.
  /// Otherwise the caller must pass it to send_packets().
  bool queue_if_needed(Time now, Agent& from, const Departure& departure);
  void send_packets(Agent& from, const Departure& departure);
  /// Requires agents on different hosts.
  void send_transfer(Time now, Agent& from, const Departure& departure);
  /// The bytes that wait in an agent's own queue, for one receiver or for all.
  std::uint64_t unsent_bytes(const Agent& from, std::optional<AgentId> to) const;

  /// Stores a parcel, and returns its arrival_entry().
  QueueEntry store(LinkParcel&& parcel);
  /// Handles an event at an agent for which QueueEntry::is_of_queues() holds.
  void handle(const QueueEntry& entry);
  /// Queues a packet whose last bit arrives now. Requires Agent::receives_in_turns.
  void queue_incoming(Time now, Agent& to, const Carried& message, std::uint64_t bytes);

  /// A crash at `at`, which may lie ahead, loses the messages that the agent has sent so far and that have not left.
  void lose_unsent(Time now, Agent& from, Time at, const FaultSources& crash);
  /// Empties both queues of an agent whose host goes down.
  void switch_off(Time now, Agent& agent);

 private:
  AgentQueues& queues_of(const Agent& agent);
  bool is_local(const Agent& from, AgentId to) const {
    return simulation_.topology.destinations[index(to)].host == from.host;
  }

  // queued_sending.cpp
  void prepare_routes(const Agent& from, const Departure& departure);
  bool may_reserve(const Agent& from, const Departure& departure);
  LinkParcel parcel_of(const Departure& departure, AgentId to) const;
  void send_locally(Agent& from, const Departure& departure, AgentId to);
  void launch_locally(Agent& from, const Departure& departure);
  void on_loopback(Agent& from);
  void write(Agent& from, LinkParcel&& message);
  void enqueue_outgoing(AgentQueues& queues, std::uint32_t slot);
  Time expect_slower_link(Agent& from, AgentId to, std::uint64_t bytes, Time begins);
  void ask_for_sending_turn(Agent& from);
  void on_sending_turn(Agent& from);
  void send_queued_packet(Agent& from, LinkParcel&& packet);
  void send_piece(Agent& from, std::uint32_t slot, LinkParcel&& piece);
  void note_own_wait(Agent& from, const LinkParcel& message, Duration waited) const;
  void reserve_packet(Agent& from, LinkParcel&& packet);
  bool send_in_batches(Agent& from, const Departure& departure);
  void send_class(Agent& from, const std::shared_ptr<BatchedBroadcast>& broadcast, std::span<const AgentId> receivers);
  void set_out(const Agent& from, LinkParcel&& parcel);
  void report_unsent(LinkParcel&& rest, const std::optional<FaultSources>& crash);
  void drop_unsent(Agent& from, std::uint64_t messages, const std::optional<FaultSources>& crash);

  // queued_receiving.cpp
  void on_parcel(Agent& to, LinkParcel&& parcel);
  void on_packet(Agent& to, LinkParcel&& packet);
  void post_duplicates(const LinkParcel& original, const Fate& fate);
  std::optional<DropReason> outage_on_route(const Agent& to, const LinkParcel& parcel, Time leaves) const;
  std::optional<DropReason> loss_by_distance(const LinkParcel& parcel, Time leaves) const;
  Duration judge_piece(const Agent& to, LinkParcel& piece);
  void enqueue_incoming(Agent& to, LinkParcel&& arrived);
  void on_receiving_turn(Agent& to);
  void pass_own_link(Agent& to, LinkParcel&& parcel);
  void on_through(Agent& to, LinkParcel&& parcel);
  void drop_incoming(Agent& to);

  Simulation& simulation_;
  SharedLinks& links_;
  QueueDriver& driver_;
  Metrics& metrics_;
  TrunkCrossings& crossings_;
  const bool judges_pieces_;  ///< True if a rule, an outage or a distance can affect a message.
  Time now_{};
  ParcelStore parcels_;
  std::map<std::pair<AgentId, Time>, FaultSources> coming_crashes_;
};

}  // namespace conclave

// The way of a message whose times are not known when it is sent, as far as it lies at the agents.
//
//   step ─► the sender's own link ─► shared links (shared_links.hpp) ─► the receiver's own link ─► inbox
//
// A packet reserves its time on the sender's own link at once, unless other messages wait there, a higher priority
// could overtake it, or a crash could lose it. If its sender meets no shared queue, it then needs no parcel
// (network/wire.hpp). Larger messages and transfers share each link (fair_link.hpp), and their parts travel as packets
// do (message_part.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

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
  /// Delivers a message to the running agent at this time, behind those on its link.
  virtual void arrive_at(Time through, Agent& to, const Carried& message) = 0;
  /// When the packets of a sender will have arrived that the running agent has postponed, or else the present time.
  virtual Time behind_postponed(AgentId from, const Agent& to) const = 0;
  /// Delivers a message or a transfer to the running agent now, or drops it if `lost` is set.
  virtual void hand_over(Agent& to, const Carried& message, std::optional<DropReason> lost) = 0;

 protected:
  QueueDriver() = default;
  ~QueueDriver() = default;
};

/// Gives the network its shared links, and marks the agents that always need a QueuedTransport. Requires the agents.
void prepare_queues(Simulation& simulation);

/// Adds the part of each unfinished body that has left its sender by `until` to the trunks without a queue.
void count_unfinished_bodies(const Simulation& simulation, Time until, TrunkCrossings& crossings);

/// Each thread of an executor has one instance, which serves the same agents throughout a run.
class QueuedTransport {
 public:
  /// Borrows all four. Requires prepare_queues().
  QueuedTransport(Simulation& simulation, QueueDriver& driver, Metrics& metrics, TrunkCrossings& crossings);

  /// Looks up the routes of a message. If it may not reserve its sender's link, this queues it and returns true.
  /// Otherwise the caller must pass it to send_packets().
  bool queue_if_needed(Time now, Agent& from, const Departure& departure);
  void send_packets(Agent& from, const Departure& departure) { send_packets(from, departure, nullptr); }
  /// Requires agents on different hosts.
  void send_transfer(Time now, Agent& from, const Departure& departure);
  /// Takes a transfer off all links. Requires the exact executor.
  void cancel_transfer(Time now, const CopyId& id, Agent& to);
  /// The bytes that wait in an agent's own queue, for one receiver or for all. Those in its PeerQueues are left out.
  std::uint64_t unsent_bytes(Time now, const Agent& from, std::optional<AgentId> to) const;

  /// Stores a parcel, and returns its arrival_entry().
  QueueEntry store(LinkParcel&& parcel);
  /// Handles an event at an agent for which QueueEntry::is_of_queues() holds.
  void handle(const QueueEntry& entry);
  /// Takes a part that has come without a parcel. `feed` is the time from the first bit of a last packet to its last.
  void receive_part(Time now, Agent& to, const Carried& part, Duration feed);
  /// Takes a packet whose last bit arrives now. Returns when it is through, or kNever if this object will deliver it.
  /// Requires Agent::receives_bodies.
  Time pass_beside_bodies(Time now, Agent& to, const Carried& message, std::uint64_t bytes, Time first_bit);

  /// Begins to load the state of one direction of an agent's link: at level 0 the object, and at level 1 its lists.
  void prefetch(int level, AgentId id, AccessDirection direction) const;

  /// A crash at `at`, which may lie ahead, loses the messages that the agent has sent so far and that have not left.
  void lose_unsent(Time now, Agent& from, Time at, const FaultSources& crash);
  /// Empties both queues of an agent whose host goes down.
  void switch_off(Time now, Agent& agent);

 private:
  /// A part at its receiver, however it has come.
  struct PartArrival {
    const MessagePart& part;
    const RecordPtr& record;
    Duration feed;   ///< The time from its first bit to its last, as the link before delivers them.
    Duration alone;  ///< As in LinkParcel.
    Time left;       ///< When its last bit left the last link before the receiver's, on the sender's clock.
    std::optional<DropReason> lost{};
    LinkParcel::Stage stage = LinkParcel::Stage::travelling;
    Duration delay{};  ///< This field and the next are as in LinkParcel.
    const LinkRuling* ruling = nullptr;
  };

  AgentQueues& queues_of(const Agent& agent) {
    std::shared_ptr<AgentQueues>& queues = simulation_.network.agent_queues[index(agent.id)];
    if (!queues) [[unlikely]]
      make_queues(queues);
    return *queues;
  }
  static void make_queues(std::shared_ptr<AgentQueues>& queues);
  bool is_local(const Agent& from, AgentId to) const {
    return simulation_.topology.destinations[index(to)].host == from.host;
  }

  // queued_sending.cpp
  void prepare_routes(const Agent& from, const Departure& departure);
  bool may_reserve(const Agent& from, const Departure& departure, std::uint8_t priority) const;
  bool may_stop_by(const Agent& from, Time time) const;
  std::shared_ptr<const RadioCopy> latest_radio(AgentId to) const;
  void send_locally(Agent& from, const Departure& departure, AgentId to);
  void launch_locally(Agent& from, const Departure& departure);
  void on_loopback(Agent& from);
  Time expect_slower_link(Agent& from, AgentId to, std::uint64_t bytes, Time begins);
  void send_packets(Agent& from, const Departure& departure, const CopyBundle* bundle);
  LinkParcel parcel_of(const Departure& departure, AgentId to, const CopyBundle* bundle) const;
  void note_own_wait(Agent& from, Duration waited, std::uint32_t copies, std::uint8_t priority, Time departed) const;
  void reserve_packet(Agent& from, LinkParcel&& packet);
  bool send_in_batches(Agent& from, const Departure& departure, const CopyBundle* bundle);
  void send_class(Agent& from, const LinkParcel& model, std::span<const AgentId> receivers, bool is_expected);
  void set_out(const Agent& from, LinkParcel&& parcel);

  // queued_bundles.cpp
  std::uint32_t remote_copies(const Agent& from, const Recipients& to) const;
  void write(Agent& from, const Departure& departure, std::uint8_t priority);
  void wake_sender(Agent& from);
  void on_sending(Agent& from);
  void add_to_link(Agent& from, CopyBundle&& message);
  FairLink::Tag add_bundle(Agent& from, CopyBundle&& bundle, FairLink::Tag after);
  void send_estimate(Agent& from, const FairLink::Estimate& estimate);
  Recipients next_receivers(const Agent& from, CopyBundle& bundle) const;
  bool send_due_packets(Agent& from, std::uint32_t slot);
  void send_last_packets(Agent& from, const CopyBundle& bundle, const Recipients& to, std::uint32_t copies);
  std::vector<CopyBundle> take_bundles(Agent& from, const std::function<bool(const CopyBundle&)>& is_taken);
  void cut_bundles(Agent& from);
  void report_unsent(LinkParcel&& rest, const std::optional<FaultSources>& crash);
  void lose_bundle(Agent& from, const CopyBundle& bundle, const std::optional<FaultSources>& crash);
  void drop_unsent(Agent& from, std::uint64_t messages, const std::optional<FaultSources>& crash);

  // queued_receiving.cpp
  void on_parcel(Agent& to, LinkParcel&& parcel);
  void on_packet(Agent& to, LinkParcel&& packet);
  LinkRuling rule_on(const Record& message, const CopyId& id, AgentId to, TimeWindow leaving) const;
  void post_duplicates(const LinkParcel& original, std::uint32_t duplicates, Duration gap, Duration head_start = {});
  std::optional<DropReason> outage_on_route(const Agent& to, const CopyId& id, TimeWindow leaving,
                                            Duration delay) const;
  std::optional<DropReason> loss_by_distance(const RadioCopy* radio, AgentId to, TimeWindow leaving) const;
  void on_part(Agent& to, PartArrival& arrival);
  void judge_head(const Agent& to, const PartArrival& head, IncomingBody& incoming) const;
  std::optional<DropReason> judge_last_packet(const Agent& to, const PartArrival& last, const IncomingBody& incoming);
  void hold_back(const Agent& to, const PartArrival& arrival, Duration delay, LinkParcel::Stage stage);
  void expect_cut(const Agent& to, const MessagePart& estimate, IncomingBody& incoming);
  void post_check(const Agent& to, const Carried& message, Time cut, IncomingBody& incoming);
  void on_check(Agent& to, const LinkParcel& check);

  // queued_downlink.cpp
  IncomingLink& open_downlink(Agent& to, Time at);
  void note_busy_period(Agent& to);
  FairLink::Tag claim_turn_of_pair(IncomingLink& downlink, const WholeMessage& message) const;
  void begin_body(Agent& to, const WholeMessage& message, Duration lasts, std::uint32_t slot);
  void revise_body(Agent& to, const MessagePart& revision, FairLink::BodyId body);
  void cut_body(Agent& to, IncomingBody& incoming, DropReason reason);
  void end_body(Agent& to, const PartArrival& last, IncomingBody& incoming);
  void repeat_body(Agent& to, const LinkParcel& duplicate);
  void withdraw_body(Agent& to, const CopyId& id);
  Time add_incoming(Agent& to, IncomingPacket&& packet, FairLink::Tag after, Time first_bit);
  Duration take_idle_time(Agent& to, std::uint64_t bytes, Time first_bit);
  Time pass_own_link(Agent& to, IncomingPacket&& packet, std::optional<Time> first_bit);
  void serve_downlink(Agent& to);
  void on_receiving(Agent& to);
  void drop_cut_bodies(Agent& to);
  void drop_waiting(Agent& to, const IncomingPacket& packet, DropReason reason);
  void drop_incoming(Agent& to);

  Simulation& simulation_;
  SharedLinks& links_;
  QueueDriver& driver_;
  Metrics& metrics_;
  TrunkCrossings& crossings_;
  const bool judges_;  ///< True if a rule, an outage or a distance can affect a message.
  /// When partitions and link outages begin, in ascending order.
  const std::vector<Time> cut_times_;
  Time now_{};
  ParcelStore parcels_;
  std::map<std::pair<AgentId, Time>, FaultSources> coming_crashes_;
};

}  // namespace conclave

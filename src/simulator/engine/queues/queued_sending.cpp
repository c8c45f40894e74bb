// How packets and parts leave their sender: over the loopback, without a parcel, singly or in batches.

#include <algorithm>
#include <memory>
#include <utility>

#include "core/estimate.hpp"
#include "simulator/engine/agents/agent_process.hpp"
#include "simulator/engine/network/wire.hpp"
#include "simulator/engine/queues/link_paths.hpp"
#include "simulator/engine/queues/message_priorities.hpp"
#include "simulator/engine/queues/queued_transport.hpp"

namespace conclave {

namespace {

/// Adds the receivers of one class to `behind_cards`, but for those of the sender's host, and returns them. The hosts
/// are in the order in which their first copies leave.
std::span<const AgentId> list_by_host(BatchedBroadcast& broadcast, std::span<const AgentId> receivers,
                                      const Topology& topology, const Colocation& colocation) {
  std::vector<AgentId>& list = broadcast.behind_cards;
  list.reserve(broadcast.to.count);  // The batches of earlier classes refer to the list, so it must not move.
  const std::size_t listed = list.size();

  for (const AgentId id : receivers) {
    const std::uint32_t host = topology.destinations[index(id)].host;
    const std::span<const AgentId> of_host = colocation.among(broadcast.to, host);
    if (host != broadcast.host && of_host.front() == id) list.insert(list.end(), of_host.begin(), of_host.end());
  }
  return std::span<const AgentId>(list).subspan(listed);
}

}  // namespace

bool QueuedTransport::queue_if_needed(Time now, Agent& from, const Departure& departure) {
  now_ = now;
  prepare_routes(from, departure);
  const MessagePriorities* priorities = simulation_.network.priorities.get();
  const std::uint8_t priority = priorities ? priorities->of(*departure.body) : 0;
  if (may_reserve(from, departure, priority)) return false;

  write(from, departure, priority);
  return true;
}

/// `bundle` is null for a message that has not waited. Otherwise its copies for the sender's host have left, and its
/// backlog is known.
void QueuedTransport::send_packets(Agent& from, const Departure& departure, const CopyBundle* bundle) {
  const bool is_transfer = bundle && bundle->message.is_transfer;
  const bool skips_mates =
      bundle && links_.colocation().most() > 1 && remote_copies(from, departure.to) < departure.to.count(from.id);
  if (!simulation_.topology.routes.meets_shared_queue[from.host] && !is_transfer && !skips_mates)
    return driver_.launch(from, departure);
  if (send_in_batches(from, departure, bundle)) return;

  const std::uint32_t copies = departure.to.count(from.id);
  departure.to.each(from.id, [&](AgentId to, std::uint32_t) {
    if (is_local(from, to)) {
      if (!bundle) send_locally(from, departure, to);
      return;
    }

    LinkParcel packet = parcel_of(departure, to, bundle);
    packet.copies = copies;
    if (!bundle) expect_slower_link(from, to, packet.size, std::max(packet.id.departed, from.uplink_free));
    reserve_packet(from, std::move(packet));
  });
}

/// The routes decide whether a host has an access link, so all must be known before the first copy enters it. Rules
/// that count messages must meet them in the order of sending.
void QueuedTransport::prepare_routes(const Agent& from, const Departure& departure) {
  Topology& topology = simulation_.topology;
  const LinkFaults& faults = simulation_.network.link_faults;
  if (!topology.routes.on_demand() && !faults.counts()) return;

  departure.to.each(from.id, [&](AgentId to, std::uint32_t) {
    topology.look_up_if_new(from.host, topology.destinations[index(to)].host);
    faults.count(*departure.body, departure.id.envelope(to));
  });
}

/// Nothing can overtake a packet of the highest priority, so its time is known if nothing waits before it.
bool QueuedTransport::may_reserve(const Agent& from, const Departure& departure, std::uint8_t priority) const {
  if (departure.bytes > kPacketBytes || priority < links_.highest_priority()) return false;
  const auto& queues = simulation_.network.agent_queues[index(from.id)];
  if (queues && (queues->outgoing.has_unsent() || !queues->on_loopback.empty())) return false;
  if (!from.process || !from.process->may_lose_unsent()) return true;

  const Time begins = std::max(departure.id.departed, from.uplink_free);
  const Duration takes = serialisation(simulation_, from, departure.bytes * departure.to.count(from.id), begins);
  return !from.process->may_stop_by(begins + takes);
}

/// True if an outage or a crash could lose the agent's unsent messages up to this time.
bool QueuedTransport::may_stop_by(const Agent& from, Time time) const {
  return simulation_.topology.next_outage(from) <= time ||
         (from.process && from.process->may_lose_unsent() && from.process->may_stop_by(time));
}

/// The copy of the latest transmission for this receiver, if agents have positions.
std::shared_ptr<const RadioCopy> QueuedTransport::latest_radio(AgentId to) const {
  Mobility* mobility = simulation_.network.mobility.get();
  return mobility ? std::make_shared<const RadioCopy>(RadioCopy::latest(*mobility, to)) : nullptr;
}

/// The packet or part for one receiver. Without a bundle, it must be the latest transmission.
LinkParcel QueuedTransport::parcel_of(const Departure& departure, AgentId to, const CopyBundle* bundle) const {
  const MessagePart* part = bundle ? MessagePart::of(*departure.body) : nullptr;
  return {.id = departure.id,
          .body = departure.body,
          .part = part,
          .to = to,
          .bytes = part ? part->message.bytes : departure.bytes,
          .size = departure.bytes,
          .alone = part ? part->alone : Duration(),
          .priority = bundle ? bundle->message.priority : links_.highest_priority(),
          .radio = bundle ? bundle->message.radio : latest_radio(to)};
}

/// The sender keeps a copy for its own host until that has left, if a stop could lose it meanwhile.
void QueuedTransport::send_locally(Agent& from, const Departure& departure, AgentId to) {
  const Recipients receiver = Recipients::one(to);
  const Departure copy{departure.id, departure.bytes, receiver, departure.body};
  const Time outage = simulation_.topology.next_outage(from);
  const bool may_crash = from.process && from.process->may_lose_unsent();
  if (to == from.id || (!may_crash && outage == kNever)) return launch_locally(from, copy);

  AgentQueues& queues = queues_of(from);
  Time& left = queues.loopback_free[to];
  const bool is_spared = departure.bytes <= kPacketBytes && left <= departure.id.departed;
  const Duration takes = simulation_.network.loopbacks.of(from.host).rate.of(departure.bytes);
  left = std::min(std::max(left, departure.id.departed) + takes, kFarFuture);
  if (queues.on_loopback.empty() && (is_spared || !may_stop_by(from, left))) return launch_locally(from, copy);

  queues.on_loopback.emplace(left, parcels_.put(parcel_of(departure, to, nullptr)));
  from.sends_through_queues = true;
  driver_.remind(queue_entry(QueueEvent::loopback, left, from.id));
}

/// A copy over the loopback must not make the link wait for the end of its step.
void QueuedTransport::launch_locally(Agent& from, const Departure& departure) {
  const Time uplink_free = from.uplink_free;
  driver_.launch(from, departure);
  from.uplink_free = uplink_free;
}

void QueuedTransport::on_loopback(Agent& from) {
  auto& waiting = queues_of(from).on_loopback;
  while (!waiting.empty() && waiting.begin()->first <= now_) {
    const LinkParcel copy = parcels_.take(waiting.extract(waiting.begin()).mapped());
    launch_locally(from, {copy.id, copy.bytes, Recipients::one(copy.to), copy.body, {}, copy.radio.get()});
  }
}

/// Adds bytes to the sender's backlog if their route is slower than its own link, and returns when they would have
/// passed that route. The shared links report what other senders add.
Time QueuedTransport::expect_slower_link(Agent& from, AgentId to, std::uint64_t bytes, Time begins) {
  const RouteTable& routes = simulation_.topology.routes;
  if (!routes.narrow(from.host)) return begins;
  const SerialisationRate own = routes.access[from.host].up;
  const SerialisationRate core = routes.between(from.host, simulation_.topology.destinations[index(to)].host).rate;
  if (slower(own, core) == own) return begins;

  // A fat pipe has a queue for each receiver.
  std::uint64_t key = std::uint64_t{1} << 32 | index(to);
  for (const std::uint32_t trunk : trunks_between(simulation_.topology, from.id, to))
    if (routes.trunks[trunk].rate == core) key = std::min<std::uint64_t>(key, trunk);

  Time& free_at = queues_of(from).slower_links[key];
  free_at = std::min(std::max(free_at, begins) + core.of(bytes), kFarFuture);
  from.held_until = std::max(from.held_until, free_at);
  return free_at;
}

/// `copies` is the number of all receivers of the message.
void QueuedTransport::note_own_wait(Agent& from, Duration waited, std::uint32_t copies, std::uint8_t priority,
                                    Time departed) const {
  from.sending.waited += waited / copies;
  from.copies_waited.add(std::min(waited, simulation_.ending.stop_at() - departed));
  simulation_.meters.long_queues.add(from.id, {waited, LongQueues::Place::uplink, from.id, 0, priority});
}

/// Gives a packet the next free time of its sender's own link.
void QueuedTransport::reserve_packet(Agent& from, LinkParcel&& packet) {
  packet.head = std::max(packet.id.departed, from.uplink_free);
  const Duration takes = serialisation(simulation_, from, packet.size, packet.head);
  packet.left = from.uplink_free = std::min(packet.head + takes, kFarFuture);
  packet.alone = std::max(packet.alone, takes);
  from.sending.busy += takes;

  const Time waited_until = std::min(packet.head, simulation_.topology.next_outage(from));
  note_own_wait(from, waited_until - packet.id.departed, packet.copies, packet.priority, packet.id.departed);
  set_out(from, std::move(packet));
}

/// Returns false if the broadcast must travel copy by copy.
bool QueuedTransport::send_in_batches(Agent& from, const Departure& departure, const CopyBundle* bundle) {
  const AgentRange range = departure.to.as_range();
  if (departure.to.as_list() || range.count < kBatchedReceiversMin || links_.classes().empty()) return false;

  const std::span<const AgentId> mates = links_.colocation().among(range, from.host);
  const std::int64_t copies = range.count - std::ssize(mates);
  const Time begins = std::max(departure.id.departed, from.uplink_free);
  const Duration turn = serialisation(simulation_, from, departure.bytes, begins);
  const Time ends = begins + repeated(turn, static_cast<std::uint64_t>(copies));
  if (copies == 0 || ends >= std::min(simulation_.topology.next_outage(from), Time(kLongestDuration)) ||
      !simulation_.network.uplink_rate(simulation_.topology, from).is_steady(begins, ends))
    return false;

  for (const AgentId mate : mates)
    if (mate != from.id && !bundle) send_locally(from, departure, mate);

  LinkParcel model = parcel_of(departure, range.first, bundle);
  model.alone = std::max(model.alone, turn);
  model.broadcast = std::make_shared<BatchedBroadcast>(
      BatchedBroadcast{departure.id, range, from.host, departure.bytes, begins, turn, std::move(model.body)});
  const auto send_to = [&](std::span<const AgentId> receivers) {
    send_class(from, model, receivers, bundle != nullptr);
  };

  const Topology& topology = simulation_.topology;
  for (const std::vector<AgentId>& members : links_.classes()) {
    const auto first = std::ranges::lower_bound(members, range.first);
    const auto end = std::lower_bound(first, members.end(), agent(index(range.first) + range.count));
    if (topology.routes.has_card(topology.destinations[index(members.front())].host)) {
      send_to(list_by_host(*model.broadcast, {first, end}, topology, links_.colocation()));
      continue;
    }

    const auto self = std::lower_bound(first, end, from.id);
    const bool has_sender = self != end && *self == from.id;
    send_to({first, has_sender ? self : end});
    if (has_sender) send_to({self + 1, end});
  }

  const Duration first_wait = begins - departure.id.departed;
  from.uplink_free = ends;
  from.sending.busy += ends - begins;
  from.sending.waited += first_wait + (ends - begins - turn) / 2;
  from.copies_waited.add(
      WaitTotal::of_broadcast(copies, first_wait, turn, simulation_.ending.stop_at() - departure.id.departed));
  simulation_.meters.note_uplink_wait(from, ends - turn - departure.id.departed);
  return true;
}

/// Sends the copies for some members of one receiver class. `model` has what all batches have in common. `is_expected`
/// is true if the sender's backlog includes them.
void QueuedTransport::send_class(Agent& from, const LinkParcel& model, std::span<const AgentId> receivers,
                                 bool is_expected) {
  if (receivers.empty() || is_local(from, receivers.front())) return;
  const Topology& topology = simulation_.topology;
  const bool is_divided = has_slower_receiver(topology, from.id, receivers.front()) ||
                          has_slow_fat_pipe(topology, from.id, receivers.front());
  const BatchedBroadcast& broadcast = *model.broadcast;
  const std::size_t most = is_divided ? 1 : kBatchBytesMax / std::max<std::uint64_t>(broadcast.bytes, 1);

  while (!receivers.empty()) {
    LinkParcel batch = model;
    batch.to = receivers.front();
    batch.receivers = receivers.first(std::min(most, receivers.size()));
    receivers = receivers.subspan(batch.receivers.size());

    batch.left = batch.first_left = broadcast.own_link_left(batch.to, links_.colocation());
    batch.head = batch.left - broadcast.turn;
    batch.own_link_left = broadcast.own_link_left(std::ranges::max(batch.receivers), links_.colocation());
    if (!is_expected) expect_slower_link(from, batch.to, batch.bytes_on_links(), batch.head);
    set_out(from, is_divided ? batch.copy_of_batch(0, links_.colocation()) : std::move(batch));
  }
}

/// Sends a parcel on from its sender's own link.
void QueuedTransport::set_out(const Agent& from, LinkParcel&& parcel) {
  const Topology& topology = simulation_.topology;
  AgentQueues& queues = queues_of(from);
  parcel.serial = queues.serials;
  queues.serials += static_cast<std::uint64_t>(parcel.count());
  const Time began = parcel.part ? parcel.part->began : parcel.head;
  if (!parcel.is_transfer() && off_during(topology.outages.uplinks, from.host, began, parcel.left))
    parcel.lost = DropReason::link_off;

  if (topology.routes.meets_shared_queue[from.host]) {
    move_to_next_queue(topology, parcel);
    if (parcel.link != kAtExit || parcel.is_batch() || links_.must_keep_order() || topology.outages.any())
      return driver_.post_to_links(std::move(parcel));
  }

  count_unqueued_trunks(simulation_, parcel, crossings_);
  move_to_receiver(topology, parcel);
  if (parcel.part) wait_for_slower_receiver(topology, parcel);
  driver_.post(std::move(parcel));
}

}  // namespace conclave

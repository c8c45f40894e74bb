// The sender's own link: its queue, the pieces of large messages, and the batches of broadcasts.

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

/// A broadcast to fewer receivers travels copy by copy.
constexpr std::uint32_t kBatchedReceiversMin = 64;
/// A batch takes a link in one turn, so this bounds the error in the order of packets.
constexpr std::uint64_t kBatchBytesMax = 16'000;

/// A message of a few packets begins with its remainder. At its end, one further byte would wait for a whole round of
/// turns, and a message of 1,501 B would take 40% longer than one of 1,500 B.
std::uint64_t next_piece_bytes(const LinkParcel& message) {
  const std::uint64_t usual = piece_bytes(message.bytes), rest = message.bytes - message.offset;
  return usual == kPacketBytes ? (rest - 1) % usual + 1 : std::min(usual, rest);
}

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
  if (may_reserve(from, departure)) return false;

  const MessagePriorities* priorities = simulation_.network.priorities.get();
  const std::uint8_t priority = priorities ? priorities->of(*departure.body) : 0;
  const std::uint32_t copies = departure.to.count(from.id);
  departure.to.each(from.id, [&](AgentId to, std::uint32_t) {
    if (is_local(from, to)) return send_locally(from, departure, to);
    LinkParcel message = parcel_of(departure, to);
    message.copies = copies;
    message.priority = priority;
    write(from, std::move(message));
  });
  ask_for_sending_turn(from);
  return true;
}

void QueuedTransport::send_packets(Agent& from, const Departure& departure) {
  if (!simulation_.topology.routes.meets_shared_queue[from.host]) return driver_.launch(from, departure);
  if (send_in_batches(from, departure)) return;

  const std::uint32_t copies = departure.to.count(from.id);
  departure.to.each(from.id, [&](AgentId to, std::uint32_t) {
    if (is_local(from, to)) return send_locally(from, departure, to);
    LinkParcel packet = parcel_of(departure, to);
    packet.copies = copies;
    expect_slower_link(from, to, packet.bytes, std::max(packet.id.departed, from.uplink_free));
    reserve_packet(from, std::move(packet));
  });
}

void QueuedTransport::send_transfer(Time now, Agent& from, const Departure& departure) {
  now_ = now;
  simulation_.topology.look_up_if_new(from.host, simulation_.agents[departure.to.only()].host);

  const MessagePriorities* priorities = simulation_.network.priorities.get();
  AgentQueues& queues = queues_of(from);
  const std::uint32_t slot =
      queues.copies.add({.id = departure.id,
                         .body = departure.body,
                         .to = departure.to.only(),
                         .bytes = departure.bytes,
                         .priority = priorities ? priorities->of(*departure.body) : std::uint8_t{0},
                         .is_transfer = true});
  enqueue_outgoing(queues, slot);
  ask_for_sending_turn(from);
}

std::uint64_t QueuedTransport::unsent_bytes(const Agent& from, std::optional<AgentId> to) const {
  const AgentQueues* queues = simulation_.network.agent_queues[index(from.id)].get();
  if (!queues) return 0;
  return to ? queues->unsent_bytes.to(*to) : queues->unsent_bytes.total();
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

bool QueuedTransport::may_reserve(const Agent& from, const Departure& departure) {
  if (departure.bytes > kPacketBytes || simulation_.network.priorities) return false;
  const auto& queues = simulation_.network.agent_queues[index(from.id)];
  if (queues && (queues->has_unsent() || !queues->on_loopback.empty())) return false;
  if (!from.process || !from.process->may_lose_unsent()) return true;

  const Time begins = std::max(departure.id.departed, from.uplink_free);
  const Duration takes = serialisation(simulation_, from, departure.bytes * departure.to.count(from.id), begins);
  return !from.process->may_stop_by(begins + takes);
}

/// The whole message for one receiver. Requires that it is the latest transmission.
LinkParcel QueuedTransport::parcel_of(const Departure& departure, AgentId to) const {
  LinkParcel parcel{
      .id = departure.id, .body = departure.body, .to = to, .bytes = departure.bytes, .size = departure.bytes};
  if (Mobility* mobility = simulation_.network.mobility.get())
    parcel.radio = std::make_shared<const RadioCopy>(RadioCopy::latest(*mobility, to));
  return parcel;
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
  const bool may_stop = outage <= left || (may_crash && from.process->may_stop_by(left));
  if (queues.on_loopback.empty() && (is_spared || !may_stop)) return launch_locally(from, copy);

  queues.on_loopback.emplace(left, parcels_.put(parcel_of(departure, to)));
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

/// Puts a copy into the send buffer, from which it enters the queue when its step ends.
void QueuedTransport::write(Agent& from, LinkParcel&& message) {
  AgentQueues& queues = queues_of(from);
  const Time begins = std::max({message.id.departed, from.uplink_free, queues.outgoing_until});
  queues.outgoing_until = std::min(begins + serialisation(simulation_, from, message.bytes, begins), kFarFuture);
  from.held_until = std::max(from.held_until, queues.outgoing_until);
  queues.unsent_bytes.add(message.to, message.bytes);

  // Until the message is sent, `left` holds the estimate for its slowest link.
  message.left = expect_slower_link(from, message.to, message.bytes, begins);
  queues.written.push(queues.copies.add(std::move(message)));
}

void QueuedTransport::enqueue_outgoing(AgentQueues& queues, std::uint32_t slot) {
  const LinkParcel message = queues.copies.parcel(slot);
  const FlowKey flow = flow_of(message, message.priority);
  const TurnQueue::Item item{slot, 1, message.bytes - message.offset, message.id.number, message.id.departed};
  if (message.is_packet() && !simulation_.network.priorities && !queues.outgoing.has(flow))
    return queues.outgoing.add_to_lane(item);
  queues.outgoing.add(flow, message.priority, item);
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

void QueuedTransport::ask_for_sending_turn(Agent& from) {
  AgentQueues& queues = queues_of(from);
  from.sends_through_queues = from.always_queues || queues.has_unsent() || !queues.on_loopback.empty();
  if (!queues.has_unsent()) return;

  const Time ready = queues.outgoing.empty() ? queues.copies.departed(queues.written.front()) : now_;
  const Time due = std::max({now_, ready, from.uplink_free});
  if (due >= queues.sending_turn) return;
  queues.sending_turn = due;
  driver_.remind(queue_entry(QueueEvent::sending_turn, due, from.id));
}

void QueuedTransport::on_sending_turn(Agent& from) {
  AgentQueues& queues = queues_of(from);
  if (queues.sending_turn != now_) return;
  queues.sending_turn = kNever;
  while (!queues.written.empty() && queues.copies.departed(queues.written.front()) <= now_)
    enqueue_outgoing(queues, queues.written.pop());

  while (!queues.outgoing.empty() && from.uplink_free <= now_) {
    const std::uint32_t slot = queues.outgoing.choose().slot;
    LinkParcel message = queues.copies.parcel(slot);
    if (links_.is_cancelled(message)) {
      queues.outgoing.discard();
      queues.copies.remove(slot);
    } else if (message.is_packet()) {
      queues.outgoing.serve(message.bytes);
      queues.copies.remove(slot);
      send_queued_packet(from, std::move(message));
    } else {
      send_piece(from, slot, std::move(message));
    }
  }

  if (const auto next = queues.outgoing.look_ahead()) queues.copies.prefetch(*next);
  ask_for_sending_turn(from);
}

void QueuedTransport::send_queued_packet(Agent& from, LinkParcel&& packet) {
  queues_of(from).unsent_bytes.remove(packet.to, packet.bytes);
  from.uplink_free = now_;
  if (simulation_.topology.routes.meets_shared_queue[from.host]) return reserve_packet(from, std::move(packet));

  // A broadcast counts with the mean wait of its copies.
  const Duration waited = from.sending.waited;
  driver_.launch(from, {packet.id, packet.bytes, Recipients::one(packet.to), packet.body, {}, packet.radio.get()});
  from.sending.waited = waited + (from.sending.waited - waited) / packet.copies;
  simulation_.meters.long_queues.add(
      from.id, {now_ - packet.id.departed, LongQueues::Place::uplink, from.id, 0, packet.priority});
}

/// Sends the next piece of the message that the queue has chosen. `piece` comes as the parcel of that slot.
void QueuedTransport::send_piece(Agent& from, std::uint32_t slot, LinkParcel&& piece) {
  AgentQueues& queues = queues_of(from);
  const Time through_slowest_link = piece.left;
  piece.size = next_piece_bytes(piece);
  const Duration takes = piece.crossing(simulation_.network.uplink_rate(simulation_.topology, from), now_);
  piece.head = now_;
  piece.left = std::min(now_ + takes, kFarFuture);
  piece.alone += takes;

  queues.copies.advance(slot, piece.size, takes);
  queues.outgoing.serve(piece.size);
  from.uplink_free = free_after(now_, takes);
  from.sending.busy += takes;

  if (!piece.is_transfer) {
    queues.unsent_bytes.remove(piece.to, piece.size);
  } else if (!queues.unsent_bytes.empty()) {
    // Transfers are not in the send buffer, but its messages wait for their turns.
    queues.outgoing_until = std::min(queues.outgoing_until + takes, kFarFuture);
    from.held_until = std::max(from.held_until, queues.outgoing_until);
  }

  if (piece.is_last()) {
    note_own_wait(from, piece, piece.left - piece.id.departed - piece.alone);
    if (from.queued && !piece.is_transfer)
      from.queued->add(now_, piece.to, piece.bytes, std::max(piece.left, through_slowest_link));
    queues.copies.remove(slot);
  }
  set_out(from, std::move(piece));
}

void QueuedTransport::note_own_wait(Agent& from, const LinkParcel& message, Duration waited) const {
  from.sending.waited += waited / message.copies;
  from.copies_waited.add(std::min(waited, simulation_.ending.stop_at() - message.id.departed));
  simulation_.meters.long_queues.add(from.id, {waited, LongQueues::Place::uplink, from.id, 0, message.priority});
}

/// Gives a packet the next free time of its sender's own link.
void QueuedTransport::reserve_packet(Agent& from, LinkParcel&& packet) {
  packet.head = std::max(packet.id.departed, from.uplink_free);
  packet.alone = serialisation(simulation_, from, packet.bytes, packet.head);
  packet.left = from.uplink_free = std::min(packet.head + packet.alone, kFarFuture);
  from.sending.busy += packet.alone;

  const Time outage = simulation_.topology.next_outage(from);
  note_own_wait(from, packet, std::min(packet.head, outage) - packet.id.departed);
  set_out(from, std::move(packet));
}

/// Returns false if the broadcast must travel copy by copy.
bool QueuedTransport::send_in_batches(Agent& from, const Departure& departure) {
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
    if (mate != from.id) send_locally(from, departure, mate);

  const auto broadcast = std::make_shared<BatchedBroadcast>(
      BatchedBroadcast{departure.id, range, from.host, departure.bytes, begins, turn, departure.body});
  const Topology& topology = simulation_.topology;
  for (const std::vector<AgentId>& members : links_.classes()) {
    const auto first = std::ranges::lower_bound(members, range.first);
    const auto end = std::lower_bound(first, members.end(), agent(index(range.first) + range.count));
    if (topology.routes.has_card(topology.destinations[index(members.front())].host)) {
      send_class(from, broadcast, list_by_host(*broadcast, {first, end}, topology, links_.colocation()));
      continue;
    }

    const auto self = std::lower_bound(first, end, from.id);
    const bool has_sender = self != end && *self == from.id;
    send_class(from, broadcast, {first, has_sender ? self : end});
    if (has_sender) send_class(from, broadcast, {self + 1, end});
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

/// Sends the copies for some members of one receiver class.
void QueuedTransport::send_class(Agent& from, const std::shared_ptr<BatchedBroadcast>& broadcast,
                                 std::span<const AgentId> receivers) {
  if (receivers.empty() || is_local(from, receivers.front())) return;
  const Topology& topology = simulation_.topology;
  const bool is_divided = has_slower_receiver(topology, from.id, receivers.front()) ||
                          has_slow_fat_pipe(topology, from.id, receivers.front());
  const std::size_t most = is_divided ? 1 : kBatchBytesMax / std::max<std::uint64_t>(broadcast->bytes, 1);

  while (!receivers.empty()) {
    LinkParcel batch{.id = broadcast->id, .to = receivers.front(), .bytes = broadcast->bytes, .size = broadcast->bytes};
    batch.broadcast = broadcast;
    batch.receivers = receivers.first(std::min(most, receivers.size()));
    receivers = receivers.subspan(batch.receivers.size());

    batch.alone = broadcast->turn;
    batch.left = batch.first_left = broadcast->own_link_left(batch.to, links_.colocation());
    batch.head = batch.left - broadcast->turn;
    batch.own_link_left = broadcast->own_link_left(std::ranges::max(batch.receivers), links_.colocation());
    expect_slower_link(from, batch.to, batch.bytes_on_links(), batch.head);
    set_out(from, is_divided ? batch.copy_of_batch(0, links_.colocation()) : std::move(batch));
  }
}

/// Sends a parcel on from its sender's own link.
void QueuedTransport::set_out(const Agent& from, LinkParcel&& parcel) {
  const Topology& topology = simulation_.topology;
  AgentQueues& queues = queues_of(from);
  parcel.serial = queues.serials;
  queues.serials += static_cast<std::uint64_t>(parcel.count());
  if (!parcel.is_transfer && off_during(topology.outages.uplinks, from.host, parcel.head, parcel.left))
    parcel.lost = DropReason::link_off;

  if (topology.routes.meets_shared_queue[from.host]) {
    move_to_next_queue(topology, parcel);
    if (parcel.link != kAtExit || parcel.is_batch() || links_.must_keep_order() || topology.outages.any())
      return driver_.post_to_links(std::move(parcel));
  }

  count_unqueued_trunks(simulation_, parcel, crossings_);
  move_to_receiver(topology, parcel);
  driver_.post(std::move(parcel));
}

/// Lets the receiver record the loss of a message whose sender has stopped. Requires its `position`.
void QueuedTransport::report_unsent(LinkParcel&& rest, const std::optional<FaultSources>& crash) {
  rest.lost = DropReason::host_off;
  simulation_.network.unsent_copies.add(now_, now_ + rest.position);
  if (crash) simulation_.network.note_lost_to_crash(simulation_.meters, rest.id, rest.to, *crash);
  driver_.post(std::move(rest));
}

/// Loses the messages with numbers below `messages`. Their receivers record that after the latency. Transfers stay,
/// because the executor ends them.
void QueuedTransport::drop_unsent(Agent& from, std::uint64_t messages, const std::optional<FaultSources>& crash) {
  AgentQueues& queues = queues_of(from);
  queues.stopped_at = now_;
  queues.slower_links.clear();
  queues.outgoing_until = std::min(queues.outgoing_until, now_);
  from.held_until = std::min(from.held_until, now_);
  if (from.queued) from.queued->clear();
  if (simulation_.topology.routes.meets_shared_queue[from.host])
    driver_.post_to_links(SenderStop{from.id, now_, messages, crash});

  const auto is_lost = [&](const LinkParcel& message) { return !message.is_transfer && message.id.number < messages; };
  const auto lose = [&](LinkParcel&& rest) {
    rest.size = rest.bytes - rest.offset;
    rest.head = rest.left = now_;
    if (is_local(from, rest.to)) {
      rest.position = simulation_.network.loopbacks.of(from.host).latency;
    } else {
      queues.unsent_bytes.remove(rest.to, rest.size);
      note_own_wait(from, rest, std::max(now_ - rest.id.departed - rest.alone, Duration::zero()));
      move_to_receiver(simulation_.topology, rest);
    }
    report_unsent(std::move(rest), crash);
  };

  queues.loopback_free.clear();
  std::erase_if(queues.on_loopback, [&](const auto& waiting) {
    if (!is_lost(parcels_[waiting.second])) return false;
    lose(parcels_.take(waiting.second));
    return true;
  });

  const auto survives = [&](std::uint32_t slot) {
    LinkParcel message = queues.copies.parcel(slot);
    if (!is_lost(message)) return true;
    queues.copies.remove(slot);
    lose(std::move(message));
    return false;
  };
  for (const TurnQueue::Item& item : queues.outgoing.take_all())
    if (survives(item.slot)) enqueue_outgoing(queues, item.slot);
  std::exchange(queues.written, {}).each([&](std::uint32_t slot) {
    if (survives(slot)) queues.written.push(slot);
  });
  ask_for_sending_turn(from);
}

}  // namespace conclave

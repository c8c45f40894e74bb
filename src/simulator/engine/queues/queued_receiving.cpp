// Parcels at their receiver: the link rules and outages that affect them, and the receiver's own link.

#include <algorithm>
#include <utility>

#include "simulator/engine/network/wire.hpp"
#include "simulator/engine/queues/queued_transport.hpp"

namespace conclave {

namespace {

/// A link takes a piece from its first bit on, so bytes that arrive after a change of its rate would pass at the old
/// one. This leaves the piece the bytes that arrive before that time, and returns the others.
std::optional<LinkParcel> split_at_arrival(LinkParcel& piece, Time at) {
  if (at >= piece.left + piece.position || at <= piece.head + piece.position) return std::nullopt;

  __extension__ using Wide = __int128;
  const Time split = at - piece.position;
  const auto early =
      static_cast<std::uint64_t>(Wide{piece.size} * (split - piece.head).count() / (piece.left - piece.head).count());
  if (early == 0) return std::nullopt;

  LinkParcel rest = piece;
  rest.offset += early;
  rest.size -= early;
  rest.head = piece.left = split;
  piece.size = early;
  return rest;
}

}  // namespace

void QueuedTransport::on_parcel(Agent& to, LinkParcel&& parcel) {
  if (parcel.stage == LinkParcel::Stage::through) return on_through(to, std::move(parcel));
  if (parcel.is_packet()) return on_packet(to, std::move(parcel));
  if (links_.is_cancelled(parcel)) return;

  if (judges_pieces_ && !parcel.is_transfer && parcel.stage == LinkParcel::Stage::travelling) {
    parcel.stage = LinkParcel::Stage::judged;
    if (const Duration delay = judge_piece(to, parcel); delay > Duration::zero()) {
      parcel.position += delay;
      return driver_.post(std::move(parcel));
    }
  }

  if (!to.running && !parcel.lost) parcel.lost = DropReason::host_off;
  if (parcel.lost) {
    parcel.stage = LinkParcel::Stage::through;
    if (parcel.is_last()) driver_.post(std::move(parcel));
    return;
  }

  const Time rate_changes = simulation_.network.downlink_rate(simulation_.topology, to).at(now_).until;
  if (std::optional<LinkParcel> rest = split_at_arrival(parcel, rate_changes)) driver_.post(std::move(*rest));

  if (to.receives_in_turns || to.downlink.free_at() > now_) {
    enqueue_incoming(to, std::move(parcel));
  } else {
    pass_own_link(to, std::move(parcel));
  }
}

void QueuedTransport::on_packet(Agent& to, LinkParcel&& packet) {
  const Network& network = simulation_.network;
  const Feed feed{std::min(packet.left - packet.head, links_.packet_presence_max())};

  if (judges_pieces_ && packet.stage == LinkParcel::Stage::travelling) {
    const Envelope envelope = packet.id.envelope(to.id, packet.head, packet.left);
    const Fate fate = network.link_faults.any() ? network.link_faults.judge(*packet.body, envelope) : Fate();
    if (network.logs_departure(simulation_.meters, envelope.departs, envelope.left, fate.lost.has_value()))
      simulation_.network.departures.add(envelope);

    if (!packet.lost) packet.lost = outage_on_route(to, packet, packet.head);
    if (!packet.lost) packet.lost = fate.lost;
    packet.lost = either_loss(packet.lost, loss_by_distance(packet, packet.head));
    packet.stage = LinkParcel::Stage::judged;
    packet.position += fate.delay;
    post_duplicates(packet, fate);
    if (fate.delay > Duration::zero()) return driver_.post(std::move(packet));
  }

  const Duration arriving = std::max(feed.lasts, simulation_.topology.destinations[index(to.id)].down.of(packet.bytes));
  if (judges_pieces_ && !packet.lost && misses_beginning(simulation_.topology, to.host, now_ - arriving, now_))
    packet.lost = DropReason::host_off;
  driver_.receive(to, {packet.id, packet.body}, packet.bytes, feed, packet.lost);
}

void QueuedTransport::post_duplicates(const LinkParcel& original, const Fate& fate) {
  if (original.lost) return;
  for (std::uint32_t copy = 1; copy <= fate.copies; copy++) {
    LinkParcel duplicate = original;
    duplicate.id.copy = copy;
    duplicate.position += fate.gap * copy;
    metrics_.messages_duplicated++;
    driver_.post(std::move(duplicate));
  }
}

/// Why an outage has lost a message between `leaves` and the arrival of this parcel, if one has.
std::optional<DropReason> QueuedTransport::outage_on_route(const Agent& to, const LinkParcel& parcel,
                                                           Time leaves) const {
  if (!simulation_.topology.outages.any()) return std::nullopt;
  return loss(simulation_.topology, simulation_.agents[parcel.id.from], to,
              {parcel.id.departed, leaves, parcel.left, parcel.left + parcel.position});
}

/// Requires that the message has arrived, so that its times are in the past.
std::optional<DropReason> QueuedTransport::loss_by_distance(const LinkParcel& parcel, Time leaves) const {
  if (!parcel.radio) return std::nullopt;
  const auto& [signal, fate, slack] = *parcel.radio;
  Mobility& mobility = *simulation_.network.mobility;
  const Time left = std::min(parcel.left, now_);
  if (signal.range == 0 || !mobility.may_exceed(slack, left - signal.queued)) return fate.lost;
  return mobility.loss(signal, parcel.to, {leaves, left}, fate.lost);
}

/// The link rules decide about a message at its first piece. Later pieces can only meet a partition or an outage.
/// Returns the delay of the message.
Duration QueuedTransport::judge_piece(const Agent& to, LinkParcel& piece) {
  const LinkFaults& faults = simulation_.network.link_faults;
  auto& arriving = queues_of(to).arriving;
  const auto key = AgentQueues::key_of(piece.id);
  AgentQueues::Arriving* known = arriving.find(key);

  if (piece.offset == 0) {
    const Envelope envelope = piece.id.envelope(to.id, piece.head, piece.left);
    const Fate fate = faults.any() ? faults.judge(*piece.body, envelope) : Fate();
    known = &arriving.at_slot(arriving.insert(key, {envelope, fate, now_ + fate.delay}).first);
  } else if (!known) {
    piece.lost = DropReason::host_off;  // A stop has lost the first piece, or reported the loss already.
    return {};
  } else if (faults.any() && !known->fate.lost) {
    const Envelope so_far = piece.id.envelope(to.id, known->envelope.leaves, piece.left);
    known->fate.lost = faults.interruption(*piece.body, so_far);
    if (known->fate.lost) known->envelope = so_far;
  }

  AgentQueues::Arriving& message = *known;
  if (!message.outage) message.outage = piece.lost ? piece.lost : outage_on_route(to, piece, message.envelope.leaves);
  piece.lost = message.outage ? message.outage : message.fate.lost;
  return message.fate.delay;
}

void QueuedTransport::queue_incoming(Time now, Agent& to, const Carried& message, std::uint64_t bytes) {
  now_ = now;
  enqueue_incoming(to, {.id = message.id,
                        .body = message.body,
                        .to = to.id,
                        .bytes = bytes,
                        .size = bytes,
                        .head = now,
                        .left = now,
                        .alone = kLongestDuration});
}

/// A packet arrives with its last bit, so pieces of a later message may be there already.
void QueuedTransport::enqueue_incoming(Agent& to, LinkParcel&& arrived) {
  AgentQueues& queues = queues_of(to);
  const std::uint32_t slot = parcels_.put(std::move(arrived));
  const LinkParcel& parcel = parcels_[slot];
  const TurnQueue::Item item{slot, parcel.is_last() ? 1U : 0U, parcel.size, parcel.id.number, now_};
  const FlowKey flow = flow_of(parcel, 0);
  if (!parcel.is_packet()) {
    queues.incoming.add(flow, 0, item);
  } else if (queues.incoming.has(flow)) {
    queues.incoming.insert(flow, item);
  } else {
    queues.incoming.add_to_lane(item);
  }

  if (std::exchange(to.receives_in_turns, true)) return;
  queues.receiving_turn = to.downlink.free_at();
  driver_.remind(queue_entry(QueueEvent::receiving_turn, queues.receiving_turn, to.id));
}

void QueuedTransport::on_receiving_turn(Agent& to) {
  AgentQueues& queues = queues_of(to);
  if (queues.receiving_turn != now_) return;

  while (!queues.incoming.empty() && to.downlink.free_at() <= now_) {
    LinkParcel parcel = parcels_.take(queues.incoming.choose().slot);
    if (links_.is_cancelled(parcel)) {
      queues.incoming.discard();
      continue;
    }
    queues.incoming.serve(parcel.size);
    pass_own_link(to, std::move(parcel));
  }

  if (const auto next = queues.incoming.look_ahead()) parcels_.prefetch(*next);
  to.receives_in_turns = !queues.incoming.empty();
  queues.receiving_turn = to.receives_in_turns ? to.downlink.free_at() : kNever;
  if (to.receives_in_turns) driver_.remind(queue_entry(QueueEvent::receiving_turn, queues.receiving_turn, to.id));
}

/// Requires that the link is free.
void QueuedTransport::pass_own_link(Agent& to, LinkParcel&& parcel) {
  const LinkRate rate = simulation_.network.downlink_rate(simulation_.topology, to);
  const Duration takes = parcel.crossing(rate, now_);
  to.downlink.occupy(now_, takes, now_ - presence_max(simulation_.network, to));
  to.receiving.busy += takes;

  if (!parcel.is_transfer && off_during(simulation_.topology.outages.downlinks, to.host, now_, now_ + takes)) {
    AgentQueues::Arriving* known = queues_of(to).arriving.find(AgentQueues::key_of(parcel.id));
    std::optional<DropReason>& loss = !known || parcel.is_packet() ? parcel.lost : known->outage;
    loss = DropReason::link_off;
  }
  if (!parcel.is_last()) return;

  // The radio needs the times at which the message left, so the wait is added to the latency.
  const Time head = parcel.head, left = parcel.left;
  const Duration waited = parcel.pass(now_ - parcel.position, takes, rate.at(now_).rate.of(parcel.bytes));
  parcel.position += parcel.left - left;
  parcel.head = head;
  parcel.left = left;

  to.copies_accepted++;
  to.receiving.waited += waited;
  simulation_.meters.note_downlink_wait(to, waited);
  parcel.stage = LinkParcel::Stage::through;
  driver_.post(std::move(parcel));
}

/// The last piece of a message has passed the receiver's link, or would have.
void QueuedTransport::on_through(Agent& to, LinkParcel&& parcel) {
  if (!judges_pieces_ || parcel.is_transfer) return driver_.hand_over(to, {parcel.id, parcel.body}, parcel.lost);

  auto& arriving = queues_of(to).arriving;
  const auto key = AgentQueues::key_of(parcel.id);
  const AgentQueues::Arriving* known = arriving.find(key);
  const Time first_arrival = known ? known->first_arrival : parcel.is_packet() ? parcel.head : now_;
  if (!to.running || off_during(simulation_.topology.outages.hosts, to.host, first_arrival, now_))
    parcel.lost = DropReason::host_off;

  if (known) {
    const auto& [envelope, fate, first, outage] = *known;
    if (simulation_.network.logs_departure(simulation_.meters, envelope.departs, envelope.left, fate.lost.has_value()))
      simulation_.network.departures.add(envelope);
    parcel.lost = either_loss(parcel.lost ? parcel.lost : outage, loss_by_distance(parcel, envelope.leaves));
    post_duplicates(parcel, fate);
    arriving.erase(key);
  }
  driver_.hand_over(to, {parcel.id, parcel.body}, parcel.lost);
}

void QueuedTransport::drop_incoming(Agent& to) {
  AgentQueues& queues = queues_of(to);
  to.receives_in_turns = false;
  queues.receiving_turn = kNever;

  for (const TurnQueue::Item& item : queues.incoming.take_all()) {
    const LinkParcel parcel = parcels_.take(item.slot);
    if (!parcel.is_last() || parcel.is_transfer) continue;
    to.copies_accepted++;
    to.receiving.waited += now_ - item.since;
    queues.arriving.erase(AgentQueues::key_of(parcel.id));
    driver_.hand_over(to, {parcel.id, parcel.body}, DropReason::host_off);
  }
}

}  // namespace conclave

// Parcels and parts at their receiver: the link rules, the outages and the distances that affect them.
//
// The link rules decide about a large message at its head. Its other parts get the same delay, and its last packet can
// only meet a partition or an outage that has begun since. Such a cut must free the receiver's link at once, so the
// receiver checks an open body whenever one may have reached it.
//
// Behind a card, the rules have decided and their delay has passed before the copy arrives (shared_link_rules.cpp).

#include <algorithm>
#include <utility>

#include "simulator/engine/network/wire.hpp"
#include "simulator/engine/queues/queued_transport.hpp"

namespace conclave {

void QueuedTransport::on_parcel(Agent& to, LinkParcel&& parcel) {
  if (parcel.stage == LinkParcel::Stage::repeated) return repeat_body(to, parcel);
  if (parcel.stage == LinkParcel::Stage::check) return on_check(to, parcel);
  if (!parcel.part) return on_packet(to, std::move(parcel));

  PartArrival arrival{*parcel.part, parcel.body,  parcel.left - parcel.head,
                      parcel.alone, parcel.left,  parcel.lost,
                      parcel.stage, parcel.delay, parcel.ruling ? &*parcel.ruling : nullptr};
  on_part(to, arrival);
}

void QueuedTransport::on_packet(Agent& to, LinkParcel&& packet) {
  const Network& network = simulation_.network;
  const Feed feed{std::min(packet.left - packet.head, links_.packet_presence_max())};

  if (judges_ && packet.stage == LinkParcel::Stage::travelling) {
    const TimeWindow leaving{packet.head, packet.left};
    const auto [ruled, fate] = packet.ruling ? *packet.ruling : rule_on(*packet.body, packet.id, to.id, leaving);
    const Envelope envelope = packet.id.envelope(to.id, ruled.from, ruled.until);
    if (network.logs_departure(simulation_.meters, envelope.departs, envelope.left, fate.lost.has_value()))
      simulation_.network.departures.add(envelope);

    if (!packet.lost) packet.lost = outage_on_route(to, packet.id, leaving, packet.delay);
    if (!packet.lost) packet.lost = fate.lost;
    packet.lost = either_loss(packet.lost, loss_by_distance(packet.radio.get(), to.id, leaving));
    packet.stage = LinkParcel::Stage::judged;

    if (!packet.ruling) {
      packet.position += fate.delay;
      if (!packet.lost) post_duplicates(packet, fate.copies, fate.gap);
      if (fate.delay > Duration::zero()) return driver_.post(std::move(packet));
    } else if (!packet.is_duplicate()) {
      metrics_.messages_duplicated += fate.copies;
    }
  }

  const Duration arriving = std::max(feed.lasts, simulation_.topology.destinations[index(to.id)].down.of(packet.bytes));
  if (judges_ && !packet.lost && misses_beginning(simulation_.topology, to.host, now_ - arriving, now_))
    packet.lost = DropReason::host_off;
  driver_.receive(to, {packet.id, packet.body}, packet.bytes, feed, packet.lost);
}

LinkRuling QueuedTransport::rule_on(const Record& message, const CopyId& id, AgentId to, TimeWindow leaving) const {
  const LinkFaults& faults = simulation_.network.link_faults;
  return {leaving, faults.any() ? faults.judge(message, id.envelope(to, leaving.from, leaving.until)) : Fate()};
}

/// The gap lies between the ends of the copies, so a parcel that begins a body comes earlier by `head_start`.
void QueuedTransport::post_duplicates(const LinkParcel& original, std::uint32_t duplicates, Duration gap,
                                      Duration head_start) {
  for (std::uint32_t copy = 1; copy <= duplicates; copy++) {
    LinkParcel duplicate = original;
    duplicate.id.copy = copy;
    duplicate.position += std::max(gap * copy - head_start, Duration::zero());
    metrics_.messages_duplicated++;
    driver_.post(std::move(duplicate));
  }
}

/// Why an outage has lost a message that left during this time and arrives now, if one has. The time by which link
/// rules have delayed it so far does not count.
std::optional<DropReason> QueuedTransport::outage_on_route(const Agent& to, const CopyId& id, TimeWindow leaving,
                                                           Duration delay) const {
  if (!simulation_.topology.outages.any()) return std::nullopt;
  return loss(simulation_.topology, simulation_.agents[id.from], to,
              {id.departed, leaving.from, leaving.until, now_ - delay});
}

/// Requires that the message has arrived, so that its times are in the past.
std::optional<DropReason> QueuedTransport::loss_by_distance(const RadioCopy* radio, AgentId to,
                                                            TimeWindow leaving) const {
  if (!radio) return std::nullopt;
  const auto& [signal, fate, slack] = *radio;
  Mobility& mobility = *simulation_.network.mobility;
  const Time left = std::min(leaving.until, now_);
  if (signal.range == 0 || !mobility.may_exceed(slack, left - signal.queued)) return fate.lost;
  return mobility.loss(signal, to, {leaving.from, left}, fate.lost);
}

void QueuedTransport::receive_part(Time now, Agent& to, const Carried& carried, Duration feed) {
  now_ = now;
  const MessagePart& part = *MessagePart::of(*carried.body);
  PartArrival arrival{part, carried.body, part.is_last_packet() ? feed : Duration(), part.alone, now};

  // Only the link rules need the time on the sender's clock.
  if (judges_) {
    const Topology& topology = simulation_.topology;
    const std::uint32_t from_host = topology.destinations[index(carried.id.from)].host;
    arrival.left -= topology.routes.latency(from_host, to.host);
    if (part.message.radio) arrival.left -= part.message.radio->fate.delay;

    if (part.is_last_packet()) {
      arrival.left -=
          std::max(topology.destinations[index(to.id)].down.of(kPacketBytes) - arrival.feed, Duration::zero());
    } else if (part.is_head() && !topology.routes.meets_shared_queue[from_host]) {
      arrival.left = part.began;
    }
  }
  on_part(to, arrival);
}

void QueuedTransport::on_part(Agent& to, PartArrival& arrival) {
  using Stage = LinkParcel::Stage;
  const MessagePart& part = arrival.part;
  const WholeMessage& message = part.message;
  if (message.is_transfer && links_.is_cancelled(message.id)) return;

  IncomingLink& downlink = queues_of(to).incoming;
  const auto key = IncomingLink::key_of(message.id);
  const bool is_first = part.is_head() || !message.has_body();
  const auto [slot, is_new] = is_first ? downlink.bodies.insert(key) : std::pair(0U, false);
  IncomingBody* incoming = is_first ? &downlink.bodies.at_slot(slot) : downlink.bodies.find(key);
  if (!incoming) {
    // Its sender has stopped, and the head has not left or is still delayed before the card.
    if (!part.is_last_packet()) return;
    if (judges_ && simulation_.topology.routes.has_card(to.host)) downlink.bodies.insert(key);
    return driver_.hand_over(to, {message.id, message.body}, DropReason::host_off);
  }

  if (is_new) incoming->outage = to.outage;

  // The report that its sender has stopped can overtake a delayed head.
  if (part.is_head() && is_new != (arrival.stage == Stage::travelling)) return downlink.bodies.erase(key);

  if (judges_ && !message.is_transfer && arrival.stage == Stage::travelling) {
    if (part.is_head()) judge_head(to, arrival, *incoming);
    if (part.is_last_packet()) arrival.lost = judge_last_packet(to, arrival, *incoming);
    if (part.is_last_packet() && !arrival.lost && !incoming->lost) incoming->cut = IncomingBody::Cut::escaped;
    const bool is_over = part.is_last_packet() ? arrival.lost == DropReason::host_off : incoming->lost.has_value();
    if (incoming->delay > Duration::zero() && !is_over) return hold_back(to, arrival, incoming->delay, Stage::judged);
  }
  if (now_ < to.postponed_until && arrival.stage != Stage::ordered && arrival.lost != DropReason::host_off)
    if (const Time earliest = driver_.behind_postponed(message.id.from, to); earliest > now_)
      return hold_back(to, arrival, earliest - now_, Stage::ordered);

  if (part.is_head()) {
    if (!to.running) incoming->lost = DropReason::host_off;
    if (incoming->lost || incoming->is_unheard) return;
    incoming->lag = now_ - incoming->leaves;
    expect_cut(to, part, *incoming);
    return begin_body(to, message, part.lasts, slot);
  }

  const bool has_missed_bits = !to.running || incoming->outage != to.outage;
  if (!part.is_last_packet()) {
    if (has_missed_bits || incoming->body == FairLink::kNoBody) return;
    expect_cut(to, part, *incoming);
    return revise_body(to, part, incoming->body);
  }

  if (!arrival.lost) arrival.lost = incoming->lost;
  if (!arrival.lost && !has_missed_bits) return end_body(to, arrival, *incoming);
  withdraw_body(to, message.id);
  const bool is_off = !to.running || (!arrival.lost && has_missed_bits);
  driver_.hand_over(to, {message.id, message.body}, is_off ? DropReason::host_off : arrival.lost);
}

void QueuedTransport::judge_head(const Agent& to, const PartArrival& head, IncomingBody& incoming) const {
  const WholeMessage& message = head.part.message;
  const TimeWindow leaving{head.left, head.left};
  const auto [ruled, fate] = head.ruling ? *head.ruling : rule_on(*message.body, message.id, to.id, leaving);

  incoming.leaves = ruled.from;
  incoming.delay = fate.delay - head.delay;
  incoming.gap = fate.gap;
  incoming.duplicates = fate.copies;
  incoming.bytes = message.bytes;
  incoming.lost = head.lost ? head.lost : outage_on_route(to, message.id, leaving, head.delay);
  if (!incoming.lost) incoming.lost = fate.lost;
  incoming.is_unheard =
      message.radio && message.radio->loss_of_first_bit(*simulation_.network.mobility, to.id, incoming.leaves);
}

/// Returns why the message is lost, if it is.
std::optional<DropReason> QueuedTransport::judge_last_packet(const Agent& to, const PartArrival& last,
                                                             const IncomingBody& incoming) {
  const WholeMessage& message = last.part.message;
  Network& network = simulation_.network;
  const TimeWindow leaving{incoming.leaves, std::max(last.left, incoming.leaves)};
  Envelope envelope = message.id.envelope(to.id, leaving.from, leaving.until);

  const bool is_lost_at_head = incoming.lost && incoming.cut != IncomingBody::Cut::found;
  std::optional<DropReason> by_rule = incoming.lost;
  if (!is_lost_at_head) by_rule = network.link_faults.interruption(*message.body, envelope);
  if (is_lost_at_head || !by_rule) envelope.left = envelope.leaves;
  if (network.logs_departure(simulation_.meters, envelope.departs, envelope.left, by_rule.has_value()))
    network.departures.add(envelope);

  const std::optional<DropReason> outage = last.lost ? last.lost : outage_on_route(to, message.id, leaving, last.delay);
  return either_loss(outage ? outage : by_rule, loss_by_distance(message.radio.get(), to.id, leaving));
}

/// Lets a part arrive again after a delay, when the link rules will leave it alone.
void QueuedTransport::hold_back(const Agent& to, const PartArrival& arrival, Duration delay, LinkParcel::Stage stage) {
  driver_.post({.id = arrival.part.message.id.with_copy(arrival.part.rank),
                .body = arrival.record,
                .part = &arrival.part,
                .to = to.id,
                .head = now_ - arrival.feed,
                .left = now_,
                .alone = arrival.alone,
                .position = delay,
                .stage = stage,
                .lost = arrival.lost});
}

/// Schedules the first check of a body, unless it will end long before the next cut. A body that takes twice as long as
/// its estimate gets a revision.
void QueuedTransport::expect_cut(const Agent& to, const MessagePart& estimate, IncomingBody& incoming) {
  const WholeMessage& message = estimate.message;
  if (cut_times_.empty() || message.is_transfer || incoming.cut != IncomingBody::Cut::unexpected) return;

  const auto next = std::ranges::upper_bound(cut_times_, incoming.leaves);
  if (next != cut_times_.end() && (*next + incoming.lag - now_) / 2 <= estimate.lasts)
    post_check(to, {message.id, message.body}, *next, incoming);
}

/// The check comes just after a last packet that has left by the time of the cut would have come.
void QueuedTransport::post_check(const Agent& to, const Carried& message, Time cut, IncomingBody& incoming) {
  const Duration way = incoming.lag + simulation_.topology.destinations[index(to.id)].down.of(kPacketBytes);
  incoming.cut = IncomingBody::Cut::possible;
  driver_.post({.id = message.id.with_copy(MessagePart::kHead),
                .body = message.body,
                .to = to.id,
                .left = cut + Duration(1),
                .position = std::max(way, now_ - cut),
                .stage = LinkParcel::Stage::check});
}

void QueuedTransport::on_check(Agent& to, const LinkParcel& check) {
  IncomingBody* incoming = queues_of(to).incoming.bodies.find(IncomingLink::key_of(check.id));
  if (!incoming || incoming->cut != IncomingBody::Cut::possible) return;
  if (incoming->body == FairLink::kNoBody || !to.running || incoming->outage != to.outage) return;

  const Time leaves = incoming->leaves, cut = check.left - Duration(1);
  std::optional<DropReason> lost =
      loss(simulation_.topology, simulation_.agents[check.id.from], to, {check.id.departed, leaves, leaves, cut});
  if (!lost)
    lost = simulation_.network.link_faults.interruption(*check.body, check.id.envelope(to.id, leaves, check.left));
  if (lost) return cut_body(to, *incoming, *lost);

  if (const auto next = std::ranges::upper_bound(cut_times_, cut); next != cut_times_.end())
    post_check(to, {check.id, check.body}, *next, *incoming);
}

}  // namespace conclave

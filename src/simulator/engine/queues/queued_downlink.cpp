// The receiver's own link while it has bodies. At other times packets pass it as network/downlink.hpp describes.
//
// A packet arrives with its last bit, so the link is advanced only to its first. The packet can then use the time in
// which it was arriving. If another input has advanced the link further, Agent::downlink remembers when it was idle.

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "simulator/engine/network/wire.hpp"
#include "simulator/engine/queues/queued_transport.hpp"

namespace conclave {

/// Prepares the link for an input at this time. Call serve_downlink() after that input.
IncomingLink& QueuedTransport::open_downlink(Agent& to, Time at) {
  IncomingLink& downlink = queues_of(to).incoming;
  FairLink& link = downlink.link;
  if (std::exchange(to.receives_bodies, true)) {
    link.advance(at);
    if (!link.idle()) return downlink;
    note_busy_period(to);
  }

  // Estimates show when a body begins, which matters only to an outage of the link.
  const bool can_fail = simulation_.topology.outages.downlinks.contains(to.host);
  const Time begins = std::max(at, to.downlink.free_at());
  if (begins != link.clock()) downlink.busy_from = begins;
  link.restart(begins, simulation_.network.downlink_rate(simulation_.topology, to), {}, can_fail);
  downlink.tags.clear();
  if (!downlink.urgent.empty()) downlink.urgent.clear();
  return downlink;
}

/// Brings Agent::downlink up to the clock of the link.
void QueuedTransport::note_busy_period(Agent& to) {
  const IncomingLink& downlink = queues_of(to).incoming;
  const Time from = std::max(downlink.busy_from, to.downlink.free_at());
  if (downlink.link.clock() > from)
    to.downlink.occupy(from, downlink.link.clock() - from, now_ - presence_max(simulation_.network, to));
}

/// Returns the tag from which a body may begin or continue. A pair has one share, so the body waits for the messages
/// that have come. An open body of a higher priority is among them, because its last packet can come in the same
/// instant.
FairLink::Tag QueuedTransport::claim_turn_of_pair(IncomingLink& downlink, const WholeMessage& message) const {
  if (message.is_transfer) return 0;
  const AgentId from = message.id.from;
  const FairLink::Tag* of_pair = downlink.tags.find({index(from)});
  FairLink::Tag tag = of_pair ? *of_pair : 0;
  if (links_.highest_priority() == 0) return tag;

  const IncomingLink::UrgentBody* urgent = downlink.urgent.find({index(from)});
  if (urgent && urgent->priority > message.priority) {
    const IncomingBody* ahead = downlink.bodies.find(IncomingLink::key_of({from, 0, urgent->number}));
    if (ahead && ahead->body != FairLink::kNoBody) tag = std::max(tag, downlink.link.end_of(ahead->body));
  }
  if (message.priority > 0) downlink.urgent[{index(from)}] = {message.id.number, message.priority};
  return tag;
}

/// `lasts` is the time until its last bit is expected, and `slot` is that of the IncomingBody.
void QueuedTransport::begin_body(Agent& to, const WholeMessage& message, Duration lasts, std::uint32_t slot) {
  IncomingLink& downlink = open_downlink(to, now_);
  const FairLink::Tag after = claim_turn_of_pair(downlink, message);

  IncomingBody& incoming = downlink.bodies.at_slot(slot);
  incoming.body = downlink.link.begin({after, message.bytes, std::min(now_ + lasts, kFarFuture), 1, slot});
  incoming.began = now_;
  incoming.outage = to.outage;
  serve_downlink(to);
}

/// Only a priority can put another message of the pair before a body that has begun.
void QueuedTransport::revise_body(Agent& to, const MessagePart& revision, FairLink::BodyId body) {
  IncomingLink& downlink = open_downlink(to, now_);
  const FairLink::Tag after = links_.highest_priority() > 0 ? claim_turn_of_pair(downlink, revision.message) : 0;
  downlink.link.revise(body, std::min(now_ + revision.lasts, kFarFuture), revision.bytes_left, after);
  serve_downlink(to);
}

/// Takes an open body off the link. Its message is dropped when the last packet comes.
void QueuedTransport::cut_body(Agent& to, IncomingBody& incoming, DropReason reason) {
  incoming.cut = IncomingBody::Cut::found;
  incoming.lost = reason;
  open_downlink(to, now_).link.withdraw(std::exchange(incoming.body, FairLink::kNoBody));
  serve_downlink(to);
}

void QueuedTransport::end_body(Agent& to, const PartArrival& last, IncomingBody& incoming) {
  const WholeMessage& message = last.part.message;
  const std::uint64_t bytes = message.last_packet_bytes();
  const Time first_bit = now_ - std::max(last.feed, simulation_.topology.destinations[index(to.id)].down.of(bytes));
  IncomingLink& downlink = open_downlink(to, first_bit);
  const FairLink::BodyId body = std::exchange(incoming.body, FairLink::kNoBody);
  const FairLink::Tag after = body == FairLink::kNoBody ? 0 : downlink.link.close(body, 1);

  // A slower link lengthens the message's time even on an idle route, which is no wait.
  const Time begins = first_bit + last.feed - last.alone;
  const Duration alone = simulation_.network.downlink_rate(simulation_.topology, to).crossing(message.bytes, begins);
  IncomingPacket packet{message.id, message.body,       bytes, now_, std::max(now_, begins + alone),
                        true,       message.is_transfer};
  driver_.arrive_at(add_incoming(to, std::move(packet), after, first_bit), to, {message.id, message.body});
}

/// Puts the duplicate of a large message on the link. All its bytes are there.
void QueuedTransport::repeat_body(Agent& to, const LinkParcel& duplicate) {
  const Carried message{duplicate.id, duplicate.body};
  if (!to.running) return driver_.hand_over(to, message, DropReason::host_off);

  IncomingLink& downlink = queues_of(to).incoming;
  const std::uint32_t slot = downlink.bodies.insert(IncomingLink::key_of(duplicate.id)).first;
  begin_body(to, {duplicate.id, duplicate.body, duplicate.bytes}, {}, slot);

  const FairLink::BodyId body = std::exchange(downlink.bodies.at_slot(slot).body, FairLink::kNoBody);
  const FairLink::Tag after = open_downlink(to, now_).link.close(body, 1);
  IncomingPacket packet{duplicate.id, duplicate.body, kPacketBytes, now_, now_ + duplicate.alone, true};
  driver_.arrive_at(add_incoming(to, std::move(packet), after, now_), to, message);
}

/// Forgets a message that is lost or cancelled, and takes it off the link.
void QueuedTransport::withdraw_body(Agent& to, const CopyId& id) {
  IncomingLink& downlink = queues_of(to).incoming;
  const auto key = IncomingLink::key_of(id);
  const IncomingBody* incoming = downlink.bodies.find(key);
  if (!incoming) return;
  if (incoming->lost || incoming->is_unheard || incoming->outage != to.outage || !to.running)
    return downlink.bodies.erase(key);

  FairLink& link = open_downlink(to, now_).link;
  if (incoming->body != FairLink::kNoBody) {
    link.withdraw(incoming->body);
  } else {
    link.remove_packets_if([&](std::uint32_t slot) {
      if (IncomingLink::key_of(downlink.waiting[slot].id) != key) return false;
      downlink.waiting.remove(slot);
      return true;
    });
    link.remove_bodies_if([&](FairLink::BodyId, std::uint32_t slot) { return downlink.bodies.key_at(slot) == key; });
  }
  downlink.bodies.erase(key);
  serve_downlink(to);
}

Time QueuedTransport::pass_beside_bodies(Time now, Agent& to, const Carried& message, std::uint64_t bytes,
                                         Time first_bit) {
  now_ = now;
  open_downlink(to, first_bit);
  return add_incoming(to, {message.id, message.body, bytes, now, now}, 0, first_bit);
}

/// `after` is the tag at which the packet's body is through. Returns what pass_beside_bodies() does.
Time QueuedTransport::add_incoming(Agent& to, IncomingPacket&& packet, FairLink::Tag after, Time first_bit) {
  IncomingLink& downlink = queues_of(to).incoming;
  FairLink& link = downlink.link;
  if (!packet.is_transfer && link.is_contended(0)) {
    FairLink::Tag& tag = downlink.tags[{index(packet.id.from)}];
    after = std::max(after, tag);
    tag = link.tag_after_packet(after, packet.bytes, 0);
  }

  Time through = kNever;
  if (link.may_pass(after, 0)) {
    through = pass_own_link(to, std::move(packet), first_bit);
  } else {
    link.add_packet(after, downlink.waiting.add(std::move(packet)), 0);
  }
  serve_downlink(to);
  return through;
}

/// Lets a packet that arrives now use the time in which the link was idle since its first bit. Returns how much that
/// is.
Duration QueuedTransport::take_idle_time(Agent& to, std::uint64_t bytes, Time first_bit) {
  const IncomingLink& downlink = queues_of(to).incoming;
  if (first_bit >= downlink.busy_from) return {};

  // Every link remembers at least this long.
  const Duration usual = simulation_.topology.destinations[index(to.id)].down.of(bytes);
  const Time from = std::max(first_bit, now_ - std::max(usual, links_.packet_presence_max()));

  const LinkRate::Period period = simulation_.network.downlink_rate(simulation_.topology, to).at(from);
  const Duration takes = period.rate.of(bytes);
  if (period.until < downlink.link.clock() + takes) return {};

  const Time until = std::min(now_, downlink.busy_from);
  return to.downlink.take_idle_time(takes, from, until, from - presence_max(simulation_.network, to));
}

/// Gives a packet the link's next time. `first_bit` is empty if it has waited. Returns when it is through if the caller
/// may deliver it, and otherwise kNever.
Time QueuedTransport::pass_own_link(Agent& to, IncomingPacket&& packet, std::optional<Time> first_bit) {
  IncomingLink& downlink = queues_of(to).incoming;
  const Time begins = downlink.link.clock(), stop_at = simulation_.ending.stop_at();
  const Duration takes = simulation_.network.downlink_rate(simulation_.topology, to).crossing(packet.bytes, begins);
  const Duration earlier = first_bit ? take_idle_time(to, packet.bytes, *first_bit) : Duration();
  downlink.link.occupy_until(std::min(begins + takes - earlier, kFarFuture));
  const Time through = std::max(now_, downlink.link.clock());

  to.copies_accepted++;
  to.receiving.busy += takes;
  to.receiving.waited += std::max(std::min(through, stop_at) - packet.unhindered, Duration::zero());
  simulation_.meters.note_downlink_wait(to, through - packet.unhindered);

  IncomingBody whole{.began = std::max(begins, packet.arrived)};
  if (packet.ends_body) {
    const auto key = IncomingLink::key_of(packet.id);
    if (judges_) whole = *downlink.bodies.find(key);
    downlink.bodies.erase(key);
  }

  const OutageSchedule& outages = simulation_.topology.outages;
  std::optional<DropReason> lost;
  if (!packet.is_transfer && off_during(outages.downlinks, to.host, whole.began, through)) lost = DropReason::link_off;
  if (whole.duplicates > 0 && !lost && !off_during(outages.hosts, to.host, now_, through)) {
    const Duration alone = simulation_.network.downlink_rate(simulation_.topology, to).crossing(whole.bytes, through);
    const LinkParcel original{.id = packet.id,
                              .body = packet.body,
                              .to = to.id,
                              .bytes = whole.bytes,
                              .left = through,
                              .alone = alone,
                              .stage = LinkParcel::Stage::repeated};
    post_duplicates(original, whole.duplicates, whole.gap, alone);
  }

  if (first_bit && !lost && !packet.is_transfer && downlink.passing.empty()) return through;
  downlink.passing.push({through, packet.id, std::move(packet.body), lost, packet.is_transfer});
  return kNever;
}

/// Passes the packets that are due, and schedules the next event of the link.
void QueuedTransport::serve_downlink(Agent& to) {
  IncomingLink& downlink = queues_of(to).incoming;
  FairLink& link = downlink.link;
  const auto pass = [&](std::uint32_t slot) {
    pass_own_link(to, std::move(downlink.waiting[slot]), std::nullopt);
    downlink.waiting.remove(slot);
    return true;
  };
  Time due = link.serve(now_, pass, [&](const FairLink::Estimate& estimate) {
    if (estimate.revision == 0) downlink.bodies.at_slot(estimate.item).began = link.clock();
  });

  to.receiving.busy += link.take_busy_time();
  note_busy_period(to);
  to.receives_bodies = !link.idle() || !downlink.passing.empty();

  if (!downlink.passing.empty()) due = std::min(due, downlink.passing.front().through);
  if (!downlink.waiting.empty())
    due = std::min(due, end_of_outage(simulation_.topology.outages.downlinks, to.host, now_));
  if (due >= downlink.due) return;
  downlink.due = due;
  driver_.remind(queue_entry(QueueEvent::receiving, due, to.id));
}

void QueuedTransport::on_receiving(Agent& to) {
  IncomingLink& downlink = queues_of(to).incoming;
  if (downlink.due != now_) return;
  downlink.due = kNever;

  const Time now = now_;
  while (!downlink.passing.empty() && downlink.passing.front().through <= now) {
    const IncomingLink::Passing packet = downlink.passing.pop();
    driver_.hand_over(to, {packet.id, packet.body}, packet.lost);
  }
  now_ = now;
  if (to.receives_bodies) serve_downlink(to);
  if (!downlink.waiting.empty() &&
      end_of_outage(simulation_.topology.outages.downlinks, to.host, now - Duration(1)) == now)
    drop_cut_bodies(to);
}

/// Drops the messages that have wholly arrived, and that the link was carrying in the outage that ends now. The later
/// messages of their pairs move up. Open bodies are left to their checks.
void QueuedTransport::drop_cut_bodies(Agent& to) {
  IncomingLink& downlink = queues_of(to).incoming;
  FairLink& link = open_downlink(to, now_).link;
  std::set<IncomingLink::Bodies::Key> cut;
  std::map<std::uint64_t, FairLink::Tag> ends;  // The key is the sender.
  for (const FairLink::ServedBody& body : link.served_bodies()) {
    if (body.is_open || downlink.bodies.at_slot(body.item).began >= now_) continue;
    const IncomingLink::Bodies::Key& key = downlink.bodies.key_at(body.item);
    cut.insert(key);
    ends[key.back()] = std::max(ends[key.back()], body.end);
  }

  std::vector<std::uint32_t> slots;
  link.remove_packets_if([&](std::uint32_t slot) {
    if (!cut.contains(IncomingLink::key_of(downlink.waiting[slot].id))) return false;
    slots.push_back(slot);
    return true;
  });

  const FairLink::Tag present = link.present(0, 0);
  const auto moved_up = [&](FairLink::Tag tag, std::uint64_t sender) {
    const auto end = ends.find(sender);
    return end != ends.end() && tag >= end->second ? tag - end->second + present : tag;
  };
  for (const auto& [sender, end] : ends)
    if (FairLink::Tag* tag = downlink.tags.find({sender})) *tag = moved_up(*tag, sender);
  link.retag([&](FairLink::Tag tag, FairLink::BodyId body, std::uint32_t slot) {
    const bool is_packet = body == FairLink::kNoBody;
    return moved_up(tag, is_packet ? index(downlink.waiting[slot].id.from) : downlink.bodies.key_at(slot).back());
  });
  link.remove_bodies_if(
      [&](FairLink::BodyId, std::uint32_t slot) { return cut.contains(downlink.bodies.key_at(slot)); });

  for (const std::uint32_t slot : slots) {
    drop_waiting(to, downlink.waiting[slot], DropReason::link_off);
    downlink.waiting.remove(slot);
  }
  serve_downlink(to);
}

/// Requires that the packet and its body have left the link. The executor ends a transfer.
void QueuedTransport::drop_waiting(Agent& to, const IncomingPacket& packet, DropReason reason) {
  if (packet.ends_body) queues_of(to).incoming.bodies.erase(IncomingLink::key_of(packet.id));
  if (packet.is_transfer) return;
  to.copies_accepted++;
  to.receiving.waited += std::max(now_ - packet.unhindered, Duration::zero());
  driver_.hand_over(to, {packet.id, packet.body}, reason);
}

/// The messages whose last packets are still to come are dropped when these arrive.
void QueuedTransport::drop_incoming(Agent& to) {
  IncomingLink& downlink = queues_of(to).incoming;
  FairLink& link = downlink.link;
  if (std::exchange(to.receives_bodies, false)) link.advance(now_);
  to.receiving.busy += link.take_busy_time();
  if (!link.idle()) to.downlink.restart(now_);
  downlink.due = kNever;

  while (!downlink.passing.empty()) {
    const IncomingLink::Passing packet = downlink.passing.pop();
    to.receiving.waited -= std::min(std::min(packet.through, simulation_.ending.stop_at()) - now_, to.receiving.waited);
    if (!packet.is_transfer) driver_.hand_over(to, {packet.id, packet.body}, DropReason::host_off);
  }

  for (const IncomingPacket& packet : downlink.waiting.slots())
    if (packet.body) drop_waiting(to, packet, DropReason::host_off);
  downlink.waiting.clear();
  downlink.busy_from = {};
  link = {};
}

}  // namespace conclave

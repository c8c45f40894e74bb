// The sender's own link, for the messages that cannot reserve it at once.

#include <algorithm>
#include <memory>
#include <utility>

#include "simulator/engine/network/wire.hpp"
#include "simulator/engine/queues/link_paths.hpp"
#include "simulator/engine/queues/message_priorities.hpp"
#include "simulator/engine/queues/queued_transport.hpp"

namespace conclave {

namespace {

std::uint32_t listed_receivers(const Recipients& to) {
  return to.as_list() ? static_cast<std::uint32_t>(to.as_list()->size()) : to.as_range().count;
}

AgentId receiver_at(const Recipients& to, std::uint32_t position) {
  return to.as_list() ? (*to.as_list())[position] : to.as_range()[position];
}

Recipients recipients_of(AgentRange range) {
  return range.count == 1 ? Recipients::one(range.first) : Recipients::range(range);
}

/// Calls visit(receiver) for each copy of a bundle that has not left.
template <class Visit>
void each_unsent_copy(const Topology& topology, const CopyBundle& bundle, const Visit& visit) {
  const std::uint32_t host = topology.destinations[index(bundle.message.id.from)].host;
  for (std::uint32_t position = bundle.position; position < listed_receivers(bundle.to); position++)
    if (const AgentId to = receiver_at(bundle.to, position); topology.destinations[index(to)].host != host) visit(to);
}

bool has_receiver(const Recipients& to, AgentId id) {
  return to.as_list() ? std::ranges::binary_search(*to.as_list(), id) : to.as_range().contains(id);
}

/// A trunk without a queue counts a body with its last packet. This counts one that ends without that packet.
void count_unfinished_body(const Simulation& simulation, const FairLink& link, const CopyBundle& bundle, Time until,
                           TrunkCrossings& crossings) {
  if (bundle.began >= until || !bundle.message.has_body() || bundle.is_cut) return;
  const std::uint64_t all = bundle.message.bytes - kPacketBytes;
  const std::uint64_t sent = all - std::min(all, link.bytes_until(bundle.tag, bundle.message.priority, until));

  const Topology& topology = simulation.topology;
  each_unsent_copy(topology, bundle, [&](AgentId to) {
    for (const std::uint32_t trunk : trunks_between(topology, bundle.message.id.from, to))
      if (!topology.routes.trunks[trunk].has_queue) crossings.add(simulation, {trunk, sent, bundle.began, until});
  });
}

}  // namespace

void count_unfinished_bodies(const Simulation& simulation, Time until, TrunkCrossings& crossings) {
  for (const std::shared_ptr<AgentQueues>& queues : simulation.network.agent_queues) {
    if (!queues) continue;
    for (const CopyBundle& bundle : queues->outgoing.bundles.slots())
      count_unfinished_body(simulation, queues->outgoing.link, bundle, until, crossings);
  }
}

// From the step to the link.

std::uint32_t QueuedTransport::remote_copies(const Agent& from, const Recipients& to) const {
  if (!to.as_list()) {
    if (to.is_one()) return is_local(from, to.only()) ? 0 : 1;
    return to.as_range().count - static_cast<std::uint32_t>(links_.colocation().among(to.as_range(), from.host).size());
  }
  if (links_.colocation().most() == 1) return to.count(from.id);
  return static_cast<std::uint32_t>(
      std::ranges::count_if(*to.as_list(), [&](AgentId id) { return !is_local(from, id); }));
}

/// Puts a message into the send buffer, from which it enters the link when its step ends.
void QueuedTransport::write(Agent& from, const Departure& departure, std::uint8_t priority) {
  OutgoingLink& outgoing = queues_of(from).outgoing;
  const std::uint32_t copies = remote_copies(from, departure.to);
  const Time begins = std::max({departure.id.departed, from.uplink_free, outgoing.drained_at});
  CopyBundle message{.message = {departure.id, departure.body, departure.bytes, nullptr, priority},
                     .to = departure.to,
                     .all_copies = departure.to.count(from.id)};

  // The copies stay apart if each has a distance, or a backlog that the sender wants to know.
  const bool is_narrow = simulation_.topology.routes.narrow(from.host);
  const bool is_divided = simulation_.network.mobility || (is_narrow && from.queued);
  if (is_divided || is_narrow || copies < message.all_copies) {
    departure.to.each(from.id, [&](AgentId to, std::uint32_t) {
      if (is_local(from, to)) return send_locally(from, departure, to);
      message.through_slowest_link = expect_slower_link(from, to, departure.bytes, begins);
      if (!is_divided) return;
      message.to = Recipients::one(to);
      message.message.radio = latest_radio(to);
      outgoing.written.push(message);
    });
  }

  if (copies > 0) {
    const Duration takes = serialisation(simulation_, from, departure.bytes * copies, begins);
    outgoing.drained_at = std::min(begins + takes, kFarFuture);
    from.held_until = std::max(from.held_until, outgoing.drained_at);
    if (!is_divided) outgoing.written.push(std::move(message));
  }
  wake_sender(from);
}

void QueuedTransport::send_transfer(Time now, Agent& from, const Departure& departure) {
  now_ = now;
  simulation_.topology.look_up_if_new(from.host, simulation_.agents[departure.to.only()].host);

  const MessagePriorities* priorities = simulation_.network.priorities.get();
  const std::uint8_t priority = priorities ? priorities->of(*departure.body) : 0;
  add_to_link(from, {.message = {departure.id, departure.body, departure.bytes, nullptr, priority, true},
                     .to = departure.to,
                     .all_copies = 1});
  wake_sender(from);
}

std::uint64_t QueuedTransport::unsent_bytes(Time now, const Agent& from, std::optional<AgentId> to) const {
  const AgentQueues* queues = simulation_.network.agent_queues[index(from.id)].get();
  if (!queues || !queues->outgoing.has_unsent()) return 0;
  const OutgoingLink& outgoing = queues->outgoing;

  std::uint64_t bytes = 0;
  outgoing.written.each([&](const CopyBundle& message) {
    if (!to) {
      bytes += message.message.bytes * remote_copies(from, message.to);
    } else if (has_receiver(message.to, *to) && !is_local(from, *to)) {
      bytes += message.message.bytes;
    }
  });

  if (!to) {
    for (const CopyBundle& bundle : outgoing.bundles.slots())
      if (bundle.is_in_tags) bytes += bundle.message.bytes * bundle.copies;
  } else if (!outgoing.link.idle() && !is_local(from, *to)) {
    const auto priorities = static_cast<std::uint8_t>(outgoing.tags.size());
    for (std::uint8_t priority = 0; priority < priorities; priority++)
      bytes += outgoing.link.bytes_until(outgoing.tags[priority].of(index(*to)), priority, now);
  }
  return bytes;
}

void QueuedTransport::wake_sender(Agent& from) {
  AgentQueues& queues = queues_of(from);
  OutgoingLink& outgoing = queues.outgoing;
  from.sends_through_queues = from.always_queues || outgoing.has_unsent() || !queues.on_loopback.empty();
  from.sending.busy += outgoing.link.take_busy_time();

  const Time written = outgoing.written.empty() ? kNever : outgoing.written.front().message.id.departed;
  const Time back_at =
      outgoing.link.idle() ? kNever : end_of_outage(simulation_.topology.outages.uplinks, from.host, now_);
  const Time due = std::max(now_, std::min({written, back_at, outgoing.link.next_due()}));
  if (due >= outgoing.due) return;
  outgoing.due = due;
  driver_.remind(queue_entry(QueueEvent::sending, due, from.id));
}

void QueuedTransport::on_sending(Agent& from) {
  OutgoingLink& outgoing = queues_of(from).outgoing;
  if (outgoing.due != now_) return;

  const bool is_back = end_of_outage(simulation_.topology.outages.uplinks, from.host, now_ - Duration(1)) == now_;
  if (is_back && std::exchange(outgoing.back_at, now_) != now_) cut_bundles(from);
  outgoing.due = kNever;

  while (!outgoing.written.empty() && outgoing.written.front().message.id.departed <= now_)
    add_to_link(from, outgoing.written.pop());
  outgoing.link.serve(
      now_, [&](std::uint32_t slot) { return send_due_packets(from, slot); },
      [&](const FairLink::Estimate& estimate) { send_estimate(from, estimate); });
  wake_sender(from);
}

/// Divides a message into bundles by the tags of its pairs.
void QueuedTransport::add_to_link(Agent& from, CopyBundle&& message) {
  OutgoingLink& outgoing = queues_of(from).outgoing;
  FairLink& link = outgoing.link;
  if (link.idle()) {
    link.restart(std::max(now_, from.uplink_free), simulation_.network.uplink_rate(simulation_.topology, from), {},
                 true);
    for (PairTags& tags : outgoing.tags) tags.clear();
  }
  link.advance(now_);

  const std::uint8_t priority = message.message.priority;
  if (message.message.is_transfer || (!message.message.has_body() && !link.is_contended(priority))) {
    add_bundle(from, std::move(message), 0);
    return;
  }

  if (outgoing.tags.size() <= priority) outgoing.tags.resize(priority + 1U);
  PairTags& tags = outgoing.tags[priority];
  message.is_in_tags = true;
  const auto add_run = [&](PairTags::Run run) {
    CopyBundle bundle = message;
    bundle.to = recipients_of({AgentId{run.first}, run.end - run.first});
    run.tag = add_bundle(from, std::move(bundle), run.tag);
    tags.set(run);
  };

  if (const auto list = message.to.as_list()) {
    const auto tag_of = [&](AgentId to) { return link.present(tags.of(index(to)), priority); };
    const FairLink::Tag first = tag_of(list->front());
    if (!std::ranges::all_of(*list, [&](AgentId to) { return tag_of(to) == first; })) {
      for (const AgentId to : *list) add_run({index(to), index(to) + 1, tag_of(to)});
      return;
    }

    const FairLink::Tag next = add_bundle(from, std::move(message), first);
    for (const AgentId to : *list) tags.set({index(to), index(to) + 1, next});
    return;
  }

  thread_local std::vector<PairTags::Run> runs;
  const AgentRange range = message.to.as_range();
  tags.find({index(range.first), index(range.first) + range.count, link.present(0, priority)}, runs);
  for (const PairTags::Run& run : runs) add_run(run);
}

/// Returns the next tag of the bundle's pairs.
FairLink::Tag QueuedTransport::add_bundle(Agent& from, CopyBundle&& added, FairLink::Tag after) {
  added.copies = remote_copies(from, added.to);
  if (added.copies == 0) return after;

  OutgoingLink& outgoing = queues_of(from).outgoing;
  FairLink& link = outgoing.link;
  const std::uint32_t slot = outgoing.bundles.add(std::move(added));
  CopyBundle& bundle = outgoing.bundles[slot];
  const WholeMessage& message = bundle.message;

  bundle.tag = after;
  if (message.has_body() && !bundle.is_cut)
    bundle.tag =
        link.close(link.begin({after, message.bytes, {}, bundle.copies, slot, message.priority}), bundle.copies);
  const FairLink::Tag next = link.tag_after_packet(bundle.tag, message.last_packet_bytes(), message.priority);
  link.add_packet(bundle.tag, slot, message.priority);

  if (message.is_transfer) {
    outgoing.transfers++;
  } else if (outgoing.transfers > 0) {
    // Transfers are not in the send buffer, but its messages share the link with them.
    from.held_until = std::max(from.held_until, link.time_of(next, message.priority));
  }

  if (from.queued && !message.is_transfer && !bundle.is_in_tags) {
    const Time left = std::max(outgoing.drained_at, bundle.through_slowest_link);
    each_unsent_copy(simulation_.topology, bundle,
                     [&](AgentId to) { from.queued->add(now_, to, message.bytes, left); });
  }
  return next;
}

// From the link onwards.

void QueuedTransport::send_estimate(Agent& from, const FairLink::Estimate& estimate) {
  OutgoingLink& outgoing = queues_of(from).outgoing;
  CopyBundle& bundle = outgoing.bundles[estimate.item];
  const WholeMessage& message = bundle.message;
  if (estimate.revision == 0) bundle.began = now_;
  if (outgoing.transfers > 0 && !message.is_transfer && estimate.is_slowed)
    from.held_until = std::max(from.held_until, std::min(estimate.until, outgoing.link.outlook(kFarFuture).ends));

  const std::uint32_t rank = MessagePart::rank_of_estimate(estimate.revision);
  auto fresh = std::make_shared<MessagePart>(message, rank, bundle.began, estimate.until - now_);
  fresh->bytes_left = estimate.bytes_left;
  const RecordPtr part = std::move(fresh);
  from.uplink_free = now_;
  send_packets(from, {{from.id, rank, message.id.number, now_}, 0, bundle.to, part, {}, message.radio.get()}, &bundle);
}

/// Chooses the receivers whose packets leave in one turn. That is all of them, unless something could come between.
Recipients QueuedTransport::next_receivers(const Agent& from, CopyBundle& bundle) const {
  const std::uint64_t bytes = bundle.message.last_packet_bytes();
  const std::uint32_t listed = listed_receivers(bundle.to), first = bundle.position;
  std::uint32_t count = listed - first;
  if (count > 1 && bundle.message.priority < links_.highest_priority()) {
    const std::uint64_t batch = listed < kBatchedReceiversMin ? 1 : kBatchBytesMax / std::max<std::uint64_t>(bytes, 1);
    count = static_cast<std::uint32_t>(std::min<std::uint64_t>(count, batch));
  }
  if (count > 1 && may_stop_by(from, now_ + serialisation(simulation_, from, bytes * count, now_))) count = 1;
  if (count < listed && bundle.to.as_list()) count = 1;

  bundle.position += count;
  return count == listed ? bundle.to : recipients_of({receiver_at(bundle.to, first), count});
}

/// Returns true if the bundle has left.
bool QueuedTransport::send_due_packets(Agent& from, std::uint32_t slot) {
  OutgoingLink& outgoing = queues_of(from).outgoing;
  CopyBundle& bundle = outgoing.bundles[slot];
  const WholeMessage& message = bundle.message;
  const Recipients to = next_receivers(from, bundle);
  const std::uint32_t copies = remote_copies(from, to);
  if (copies == 0) return false;

  from.uplink_free = now_;
  const Duration waited = from.sending.waited;
  if (message.travels_in_parts()) {
    send_last_packets(from, bundle, to, copies);
  } else {
    send_packets(from, {message.id, message.bytes, to, message.body, {}, message.radio.get()}, &bundle);
    simulation_.meters.long_queues.add(
        from.id, {now_ - message.id.departed, LongQueues::Place::uplink, from.id, 0, message.priority});
  }
  outgoing.link.occupy_until(from.uplink_free);

  // A broadcast counts with the mean wait of its copies.
  if (copies < bundle.all_copies)
    from.sending.waited = waited + (from.sending.waited - waited) / bundle.all_copies * copies;
  if (from.queued && bundle.is_in_tags) {
    const Time left = std::max(from.uplink_free, bundle.through_slowest_link);
    const std::uint64_t bytes = left > from.uplink_free ? message.bytes : message.last_packet_bytes();
    to.each(from.id, [&](AgentId id, std::uint32_t) {
      if (!is_local(from, id)) from.queued->add(now_, id, bytes, left);
    });
  }

  bundle.copies -= copies;
  if (bundle.copies > 0) return false;
  if (message.is_transfer) outgoing.transfers--;
  outgoing.bundles.remove(slot);
  return true;
}

/// The parts depart now, so the way of packets counts only their waits for each other.
void QueuedTransport::send_last_packets(Agent& from, const CopyBundle& bundle, const Recipients& to,
                                        std::uint32_t copies) {
  const WholeMessage& message = bundle.message;
  const Time began = std::min(bundle.began, now_);
  const std::uint64_t bytes = message.last_packet_bytes();
  const Duration turn = serialisation(simulation_, from, bytes, now_);
  const auto last = std::make_shared<MessagePart>(message, MessagePart::kLastPacket, began, turn);
  last->alone = serialisation(simulation_, from, message.bytes, began);

  const Duration waited = std::max(now_ + turn - message.id.departed - last->alone, Duration::zero());
  from.sending.waited += waited;
  from.copies_waited.add(WaitTotal::of_broadcast(copies, waited, {}, waited));
  simulation_.meters.long_queues.add(from.id, {waited, LongQueues::Place::uplink, from.id, 0, message.priority});

  const RecordPtr part = last;
  const CopyId id{from.id, MessagePart::kLastPacket, message.id.number, now_};
  send_packets(from, {id, bytes, to, part, {}, message.radio.get()}, &bundle);

  // A parcel counts its body at the trunks itself.
  const RouteTable& routes = simulation_.topology.routes;
  if (!routes.trunks_between.empty() && !routes.meets_shared_queue[from.host] && !message.is_transfer && !bundle.is_cut)
    crossings_.add(simulation_, from, {id, message.bytes - bytes, to, part}, began, now_);
}

// Stops.

/// Removes the bundles that the function selects, and returns them.
std::vector<CopyBundle> QueuedTransport::take_bundles(Agent& from,
                                                      const std::function<bool(const CopyBundle&)>& is_taken) {
  OutgoingLink& outgoing = queues_of(from).outgoing;
  FairLink& link = outgoing.link;
  if (!link.idle()) link.advance(now_);

  std::vector<std::uint32_t> slots = link.packets();
  const auto is_taken_at = [&](std::uint32_t slot) { return is_taken(outgoing.bundles[slot]); };
  std::erase_if(slots, [&](std::uint32_t slot) { return !is_taken_at(slot); });
  std::ranges::sort(slots);
  for (const std::uint32_t slot : slots)
    count_unfinished_body(simulation_, link, outgoing.bundles[slot], now_, crossings_);

  link.remove_packets_if(is_taken_at);
  link.remove_bodies_if([&](FairLink::BodyId, std::uint32_t slot) { return is_taken_at(slot); });
  std::vector<CopyBundle> taken;
  for (const std::uint32_t slot : slots) {
    if (outgoing.bundles[slot].message.is_transfer) outgoing.transfers--;
    taken.push_back(std::move(outgoing.bundles[slot]));
    outgoing.bundles.remove(slot);
  }
  if (!taken.empty()) from.uplink_free = std::max(from.uplink_free, now_);

  std::exchange(outgoing.written, {}).each([&](const CopyBundle& message) {
    if (is_taken(message)) {
      taken.push_back(message);
    } else {
      outgoing.written.push(message);
    }
  });
  wake_sender(from);
  return taken;
}

/// Ends the bodies that had begun before the outage of the link that ends now. Their last packets still leave, and
/// report the loss. The later messages enter the link again, so that they move up.
void QueuedTransport::cut_bundles(Agent& from) {
  OutgoingLink& outgoing = queues_of(from).outgoing;
  const FairLink& link = outgoing.link;
  if (link.idle()) return;

  std::vector<CopyBundle> bundles = take_bundles(from, [&](const CopyBundle& bundle) {
    return bundle.is_in_tags && bundle.tag > link.present(0, bundle.message.priority);
  });
  std::ranges::stable_sort(bundles, {}, [](const CopyBundle& bundle) { return bundle.message.id.number; });

  std::uint64_t spared_bytes = 0;
  for (const CopyBundle& bundle : bundles)
    if (bundle.began != kNever)
      spared_bytes += link.bytes_until(bundle.tag, bundle.message.priority, now_) * bundle.copies;
  const Duration spared = serialisation(simulation_, from, spared_bytes, now_);
  outgoing.drained_at -= std::min(spared, std::max(outgoing.drained_at - now_, Duration::zero()));
  from.held_until -= std::min(spared, std::max(from.held_until - now_, Duration::zero()));

  outgoing.tags.clear();
  for (CopyBundle& bundle : bundles) {
    bundle.is_cut = bundle.began != kNever;
    bundle.is_in_tags = false;
    add_to_link(from, std::move(bundle));
  }
}

/// Lets the receiver record the loss of a message whose sender has stopped. Requires its `position`.
void QueuedTransport::report_unsent(LinkParcel&& rest, const std::optional<FaultSources>& crash) {
  rest.lost = DropReason::host_off;
  simulation_.network.unsent_copies.add(now_, now_ + rest.position);
  if (crash) simulation_.network.note_lost_to_crash(simulation_.meters, rest.id, rest.to, *crash);
  driver_.post(std::move(rest));
}

void QueuedTransport::lose_bundle(Agent& from, const CopyBundle& bundle, const std::optional<FaultSources>& crash) {
  const WholeMessage& message = bundle.message;
  const Time began = std::min(bundle.began, now_);
  Duration waited = now_ - message.id.departed;
  CopyId id = message.id;
  RecordPtr body = message.body;
  if (message.has_body()) {
    id.copy = MessagePart::kLastPacket;
    body = std::make_shared<MessagePart>(message, id.copy, began, Duration());
    if (bundle.began != kNever) waited -= (now_ - began) / bundle.copies;
  }

  each_unsent_copy(simulation_.topology, bundle, [&](AgentId to) {
    LinkParcel rest = parcel_of({id, message.last_packet_bytes(), bundle.to, body}, to, &bundle);
    rest.head = rest.left = now_;
    note_own_wait(from, std::max(waited, Duration::zero()), bundle.all_copies, message.priority, message.id.departed);
    move_to_receiver(simulation_.topology, rest);
    report_unsent(std::move(rest), crash);
  });
}

/// Loses the messages with numbers below `messages`. Their receivers record that after the latency. Transfers stay,
/// because the executor ends them.
void QueuedTransport::drop_unsent(Agent& from, std::uint64_t messages, const std::optional<FaultSources>& crash) {
  AgentQueues& queues = queues_of(from);
  OutgoingLink& outgoing = queues.outgoing;
  queues.stopped_at = now_;
  queues.slower_links.clear();
  outgoing.drained_at = std::min(outgoing.drained_at, now_);
  from.held_until = std::min(from.held_until, now_);
  if (from.queued) from.queued->clear();
  if (simulation_.topology.routes.meets_shared_queue[from.host])
    driver_.post_to_links(SenderStop{from.id, now_, messages, crash});

  queues.loopback_free.clear();
  std::erase_if(queues.on_loopback, [&](const auto& waiting) {
    if (parcels_[waiting.second].id.number >= messages) return false;
    LinkParcel rest = parcels_.take(waiting.second);
    rest.head = rest.left = now_;
    rest.position = simulation_.network.loopbacks.of(from.host).latency;
    report_unsent(std::move(rest), crash);
    return true;
  });

  const auto is_lost = [messages](const CopyBundle& bundle) {
    return !bundle.message.is_transfer && bundle.message.id.number < messages;
  };
  for (const CopyBundle& bundle : take_bundles(from, is_lost)) lose_bundle(from, bundle, crash);
  if (outgoing.bundles.size() == outgoing.transfers) outgoing.tags.clear();
}

}  // namespace conclave

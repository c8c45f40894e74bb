// One shared link: how packets, batches and the parts of large messages enter it, wait and cross it.

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include "simulator/engine/agents/agent_process.hpp"
#include "simulator/engine/queues/link_paths.hpp"
#include "simulator/engine/queues/shared_links.hpp"

namespace conclave {

namespace {

std::span<const AgentId> receivers_of(const LinkParcel& parcel) {
  return parcel.is_batch() ? parcel.receivers : std::span(&parcel.to, 1);
}

SlotMap<2, int>::Key channel_key(const LinkParcel& parcel, AgentId to, std::uint64_t channel) {
  constexpr int kHopBits = 16;
  return {channel << kHopBits | parcel.next_hop, std::uint64_t{index(parcel.id.from)} << 32 | index(to)};
}

/// Each priority of a pair and each transfer has its own state, and so has each passage of a route through one link.
SlotMap<2, int>::Key pair_key(const LinkParcel& parcel, AgentId to) {
  return channel_key(parcel, to, channel_of(parcel));
}

/// A message with a detour can be open beside another of its pair, so its body has a state of its own.
bool has_body_apart(const LinkParcel& parcel) {
  return parcel.part && parcel.has_detour;
}

SlotMap<2, int>::Key body_key(const LinkParcel& parcel, AgentId to) {
  return has_body_apart(parcel) ? channel_key(parcel, to, kPriorities + parcel.id.number) : pair_key(parcel, to);
}

}  // namespace

SharedLinks::Link& SharedLinks::link_at(std::uint32_t id) {
  if (id >= kFirstLimit) return limits_[id - kFirstLimit];
  const Topology& topology = simulation_.topology;
  while (links_.size() <= id) {
    const auto trunk = static_cast<std::uint32_t>(links_.size());
    links_.push_back({trunk, topology.changing_links.rate_of(topology.routes.trunks[trunk])});
  }
  return links_[id];
}

/// Only the sender's card knows priorities. For a host without an access link, that is the first link of the route.
bool SharedLinks::is_at_senders_card(const LinkParcel& parcel) const {
  const std::uint32_t host = simulation_.topology.destinations[index(parcel.id.from)].host;
  return parcel.next_hop == (simulation_.topology.routes.has_access_link(host) ? 1 : 2);
}

void SharedLinks::enter_link(std::uint32_t slot) {
  const LinkParcel& parcel = parcels_[slot];
  Link& link = link_at(parcel.link);
  if (!parcel.part && link.queue.idle() && link.queue.clock() <= now_) return carry(link, slot);

  catch_up(link);
  if (link.queue.idle()) {
    if (link.queue.empty()) link.forget_pairs();
    link.offset = parcel.latency_before - parcel.position;
    link.metered_until = std::max(now_, link.queue.clock());
    link.queue.restart(link.metered_until, link.rate, link.offset, true);
  }

  if (!parcel.is_estimate()) {
    enter_packet(link, slot);
  } else if (!parcel.part->is_head()) {
    revise_bodies(link, release(slot));
  } else if (parcel.lost) {
    move_on(slot);
  } else {
    begin_body(link, slot);
  }
  wake(link);
}

/// Finds the states of a parcel's pairs. Returns false if they differ, so that a batch cannot pass as one.
bool SharedLinks::find_pairs(Link& link, const LinkParcel& parcel) {
  if (link.pairs.size() > 2 * link.pairs_kept) {
    link.pairs.erase_if([&](const PairState& pair) {
      return pair.body == FairLink::kNoBody && pair.tag <= link.queue.present(0, pair.priority);
    });
    link.pairs_kept = std::max(link.pairs_kept, link.pairs.size());
  }

  const std::uint8_t priority = priority_at_link(parcel);
  found_pairs_.clear();
  for (const AgentId to : receivers_of(parcel)) {
    found_pairs_.push_back(link.pairs.insert(pair_key(parcel, to), {.priority = priority}).first);
    PairState& pair = link.pairs.at_slot(found_pairs_.back());
    pair.tag = link.queue.present(pair.tag, priority);
    if (pair != link.pairs.at_slot(found_pairs_.front())) return false;
  }
  return true;
}

/// Lets each copy of a batch come to the link by itself.
void SharedLinks::split_batch(std::uint32_t slot) {
  const LinkParcel batch = release(slot);
  for (std::size_t i = 0; i < batch.receivers.size(); i++) accept(batch.copy_of_batch(i, colocation_));
}

/// Past the sender's card a pair has one share. So a body waits for the pair's messages of other priorities that have
/// come. An open body of a higher priority is among them, because its last packet can come in the same instant.
FairLink::Tag SharedLinks::behind_other_priorities(const Link& link, const LinkParcel& estimate, AgentId to) const {
  FairLink::Tag tag = 0;
  if (highest_priority_ == 0 || estimate.is_transfer() || is_at_senders_card(estimate)) return tag;

  for (std::uint8_t priority = 0; priority <= highest_priority_; priority++) {
    const PairState* other =
        priority == estimate.priority ? nullptr : link.pairs.find(channel_key(estimate, to, priority));
    if (!other) continue;
    tag = std::max(tag, other->tag);
    if (priority > estimate.priority && other->body != FairLink::kNoBody)
      tag = std::max(tag, link.queue.end_of(other->body));
  }
  return tag;
}

void SharedLinks::begin_body(Link& link, std::uint32_t slot) {
  if (!find_pairs(link, parcels_[slot])) return split_batch(slot);
  LinkParcel head = release(slot);
  const PairState pair = link.pairs.at_slot(found_pairs_.front());
  if (has_body_apart(head)) found_pairs_ = {link.pairs.insert(body_key(head, head.to)).first};
  CONCLAVE_ASSERT(link.pairs.at_slot(found_pairs_.front()).body == FairLink::kNoBody);

  const FairLink::Tag after = std::max(pair.tag, behind_other_priorities(link, head, head.to));
  const FairLink::BodyId body = link.queue.begin({after, head.bytes, std::min(now_ + head.part->lasts, kFarFuture),
                                                  static_cast<std::uint32_t>(head.count()), 0, pair.priority});
  for (const std::uint32_t place : found_pairs_) link.pairs.at_slot(place).body = body;
  if (head.is_transfer()) link.transfers.emplace(head.id.from, head.id.number);
  if (const SenderStop* stop = stop_of(head); stop && stop->at <= now_) sweep_at(stop->at + head.position, link);

  if (link.heads.size() <= body) link.heads.resize(std::size_t{body} + 1);
  link.heads[body] = std::move(head);
}

void SharedLinks::revise_bodies(Link& link, const LinkParcel& revision) {
  FairLink::BodyId revised = FairLink::kNoBody;
  for (const AgentId to : receivers_of(revision)) {
    const PairState* pair = link.pairs.find(body_key(revision, to));
    if (!pair || pair->body == FairLink::kNoBody || pair->body == revised) continue;
    revised = pair->body;
    if (link.heads[revised].id.number != revision.id.number) continue;
    link.queue.revise(revised, std::min(now_ + revision.part->lasts, kFarFuture), revision.part->bytes_left,
                      behind_other_priorities(link, revision, to));
  }
}

void SharedLinks::enter_packet(Link& link, std::uint32_t slot) {
  const LinkParcel& parcel = parcels_[slot];
  const std::uint8_t priority = priority_at_link(parcel);
  FairLink& queue = link.queue;

  FairLink::Tag after = 0;
  if (parcel.part || queue.is_contended(priority)) {
    if (!find_pairs(link, parcel)) return split_batch(slot);
    PairState pair = link.pairs.at_slot(found_pairs_.front());
    after = pair.tag;
    PairState* open = has_body_apart(parcel) ? link.pairs.find(body_key(parcel, parcel.to)) : &pair;
    if (parcel.part && open && open->body != FairLink::kNoBody) {
      const FairLink::BodyId body = std::exchange(open->body, FairLink::kNoBody);
      if (parcel.lost) queue.shorten(body);
      after = std::max(after, queue.close(body, static_cast<std::uint32_t>(parcel.count())));
      catch_up(link);
    }

    pair.tag = queue.tag_after_packet(after, parcel.size, priority);
    for (const std::uint32_t place : found_pairs_) link.pairs.at_slot(place) = pair;
  }

  const bool is_next = queue.may_pass(after, priority);
  if (is_next && queue.clock() <= now_) return carry(link, slot);

  const Duration of_packets =
      link.rate.crossing(link.waiting_bytes + parcel.bytes_on_links(), queue.clock() + link.offset);
  report_backlog(parcel, std::max(queue.time_of(after, priority), queue.clock() + of_packets));
  if (is_next && may_reserve(link, parcel)) {
    carry(link, slot);
    link.reserved_until = queue.clock();
    return;
  }

  link.waiting_bytes += parcel.bytes_on_links();
  queue.add_packet(after, slot, priority);
}

/// The turn of a packet that is next is known, unless something can happen to it while it waits. That spares the queue
/// the batches, and the packets behind them.
bool SharedLinks::may_reserve(const Link& link, const LinkParcel& parcel) const {
  if (!parcel.is_batch() && (parcel.is_transfer() || link.reserved_until <= now_)) return false;
  if (link.queue.clock() >= simulation_.ending.stop_at()) return false;
  if (parcel.priority < highest_priority_ && is_at_senders_card(parcel)) return false;

  const Agent& from = simulation_.agents[parcel.id.from];
  return !simulation_.topology.outages.any() && !simulation_.network.link_faults.cuts(from.id) &&
         !(from.process && from.process->may_lose_unsent());
}

/// Tells a sender that its parcel is through only at this time, as a full socket buffer would. Short waits and small
/// changes are not worth an event.
void SharedLinks::report_backlog(const LinkParcel& parcel, Time through) {
  constexpr Duration kReportedLeast = std::chrono::milliseconds(1);
  constexpr std::int64_t kChangeDivisor = 8;
  if (parcel.is_transfer() || parcel.lost) return;

  const Time until = std::min(through, kFarFuture) - parcel.position;
  const Time told_at = now_ + simulation_.topology.routes.remote_lookahead;
  Time& reported = reported_backlogs_[index(parcel.id.from)];
  if (until < told_at + kReportedLeast || until < reported + (until - now_) / kChangeDivisor) return;

  reported = until;
  output_->notify(
      queue_entry(QueueEvent::backlog, told_at, parcel.id.from, static_cast<std::uint64_t>(nanoseconds(until))));
}

void SharedLinks::wake(Link& link) {
  const Time due = std::max(now_, link.queue.next_due());
  if (due >= link.due) return;
  link.due = due;
  events_.push({.time = due, .what = kLinkIsDue, .source = link.id});
}

void SharedLinks::on_due(Link& link) {
  if (link.due != now_) return;
  link.due = kNever;

  catch_up(link);
  const auto pass = [&](std::uint32_t slot) {
    link.waiting_bytes -= parcels_[slot].bytes_on_links();
    if (!discard_if_stopped(slot)) carry(link, slot);
    return true;
  };
  link.queue.serve(now_, pass, [&](const FairLink::Estimate& estimate) { pass_on(link, estimate); });
  if (link.queue.empty()) link.forget_pairs();
  wake(link);
}

/// Sends a head or a revision to the next link.
void SharedLinks::pass_on(Link& link, const FairLink::Estimate& estimate) {
  constexpr std::int64_t kKeptErrorDivisor = 32;
  const std::uint32_t slot = parcels_.take();
  LinkParcel& head = parcels_[slot] = link.heads[estimate.body];
  head.head = head.left = head.first_left = now_ - head.position;
  if (estimate.is_slowed) report_backlog(head, estimate.until);

  // A head that stays as it is shares its broadcast with the other batches.
  const Duration lasts = estimate.until - now_;
  if (estimate.revision > 0 || std::chrono::abs(lasts - head.part->lasts) > lasts / kKeptErrorDivisor)
    head.set_estimate(MessagePart::rank_of_estimate(estimate.revision), lasts, estimate.bytes_left);

  if (estimate.revision == 0 && !simulation_.topology.outages.links.empty()) {
    const Time began = head.head + head.latency_before;
    link.beginnings[{head.id.from, head.id.number, head.to}] = began;
    if (is_off(link, head, {began, began})) head.lost = DropReason::link_off;
    expect_outage(link, began);
  }
  move_on(slot);
}

/// The executor ends a transfer when a link of its route goes down, so this is false for one.
bool SharedLinks::is_off(const Link& link, const LinkParcel& parcel, TimeWindow crossing) const {
  const Topology& topology = simulation_.topology;
  return !topology.outages.links.empty() && link.id < kFirstLimit && !parcel.is_transfer() &&
         is_link_off(topology.outages, topology.routes.trunks[link.id].link, crossing.from, crossing.until);
}

/// Gives a packet the link's next time. Requires that the link has caught up, or is idle.
void SharedLinks::carry(Link& link, std::uint32_t slot) {
  LinkParcel& parcel = parcels_[slot];
  const Topology& topology = simulation_.topology;
  const Time from = std::max(now_, link.queue.clock()), start = from - parcel.position;
  const Time begins = start + parcel.latency_before;
  const Duration takes = link.rate.crossing(parcel.bytes_on_links(), begins);
  link.metered_until = free_after(from, takes);
  link.queue.occupy_until(link.metered_until);
  if (parcel.is_transfer()) link.transfers.erase({parcel.id.from, parcel.id.number});

  const Duration waited = parcel.pass(start, takes, link.rate.at(begins).rate.of(parcel.bytes));
  const std::uint32_t from_host = topology.destinations[index(parcel.id.from)].host;
  if (link.id >= kFirstLimit) {
    outgoing_waited_s_[from_host] += seconds(waited);
    return move_on(slot);
  }

  link.waited_s += seconds(waited);
  simulation_.meters.long_queues.add(
      kNobody, {waited / parcel.count(), LongQueues::Place::trunk, kNobody, link.id, priority_at_link(parcel)});

  const std::uint32_t host = topology.routes.trunks[link.id].host;
  const bool is_card = topology.routes.is_card(link.id), is_incoming = is_card && host != from_host;
  double& host_waited_s = is_incoming ? incoming_waited_s_[host] : outgoing_waited_s_[from_host];
  host_waited_s += seconds(waited);
  if (is_card) {
    simulation_.meters.cards.add(host, is_incoming ? AccessDirection::down : AccessDirection::up, begins, takes);
  } else {
    crossings_.add(simulation_, {link.id, parcel.bytes_on_links(), begins, begins + takes});
  }

  const auto body = link.beginnings.extract({parcel.id.from, parcel.id.number, parcel.to});
  if (is_off(link, parcel, {body ? body.mapped() : begins, begins + takes})) parcel.lost = DropReason::link_off;
  move_on(slot);
}

// Meters.

/// Advances a link to the present.
void SharedLinks::catch_up(Link& link) {
  const bool is_contended = !link.transfers.empty() && link.queue.is_saturated();
  if (!link.queue.idle()) link.queue.advance(now_);
  meter_bodies(link, link.queue.take_busy_time(), link.queue.clock(), is_contended);
}

void SharedLinks::meter_bodies_until(Time until) {
  for (Link& link : links_) {
    if (link.queue.idle() || until - link.offset <= link.metered_until) continue;
    const Duration ahead = link.queue.outlook(until - link.offset).busy;
    meter_bodies(link, ahead, until - link.offset, !link.transfers.empty() && link.queue.is_saturated());
    link.metered_ahead += ahead;
  }
}

/// Records the time that bodies have taken of a link from its clock's earlier value up to `until`.
void SharedLinks::meter_bodies(Link& link, Duration busy, Time until, bool is_contended) {
  const Duration known = std::min(busy, link.metered_ahead);
  link.metered_ahead -= known;
  busy -= known;
  const Time from = std::max(std::min(link.metered_until, until - busy) + link.offset, kStartOfRun);
  link.metered_until = std::max(link.metered_until, until);
  if (busy == Duration::zero() || link.id >= kFirstLimit) return;

  const RouteTable& routes = simulation_.topology.routes;
  const TimeWindow crossing{from, std::max(until + link.offset, from + busy)};
  if (routes.is_card(link.id)) return meter_card(link, busy, crossing.until);

  const double bytes = seconds(busy) * link.rate.at(crossing.from).rate.bytes_per_second();
  crossings_.add(simulation_,
                 {link.id, static_cast<std::uint64_t>(std::llround(bytes)), crossing.from, crossing.until});
  if (is_contended) note_contention(link, crossing);
}

/// A half-duplex card divides the time by the number of bodies in each direction.
void SharedLinks::meter_card(const Link& link, Duration busy, Time until) {
  const Topology& topology = simulation_.topology;
  const std::uint32_t host = topology.routes.trunks[link.id].host;
  const RouteTable::Card card = topology.routes.cards[host];

  Duration outgoing = link.id == card.up ? busy : Duration();
  if (card.up == card.down && !link.heads.empty()) {
    std::int64_t leaving = 0, all = 0;
    for (const FairLink::BodyId body : link.queue.bodies()) {
      const LinkParcel& head = link.heads[body];
      all += head.count();
      if (topology.destinations[index(head.id.from)].host == host) leaving += head.count();
    }
    const bool latest_leaves = topology.destinations[index(link.heads.front().id.from)].host == host;
    outgoing = all > 0 ? busy / all * leaving : latest_leaves ? busy : Duration();
  }

  CardMeter& cards = simulation_.meters.cards;
  if (outgoing > Duration::zero()) cards.add(host, AccessDirection::up, until - outgoing, outgoing);
  if (outgoing < busy) cards.add(host, AccessDirection::down, until - (busy - outgoing), busy - outgoing);
}

/// Records a period in which a transfer shared a full link.
void SharedLinks::note_contention(const Link& link, TimeWindow crossing) {
  std::vector<ContendedPeriod>& periods = contention_[simulation_.topology.routes.trunks[link.id].link];
  if (periods.empty() || crossing.from > periods.back().window.until + kLoadSlice)
    return periods.push_back({crossing, 1});

  ContendedPeriod& last = periods.back();
  const double busy_s =
      last.utilisation * seconds(last.window.until - last.window.from) + seconds(crossing.until - crossing.from);
  last.window.until = std::max(last.window.until, crossing.until);
  last.utilisation = std::min(1.0, busy_s / seconds(last.window.until - last.window.from));
}

double SharedLinks::waited_s(std::uint32_t trunk, Time until) const {
  if (trunk >= links_.size()) return 0;

  __extension__ using Wide = __int128;
  Wide waiting_ns = 0;
  for (const std::uint32_t slot : links_[trunk].queue.packets()) {
    const LinkParcel& parcel = parcels_[slot];
    waiting_ns += Wide{std::max(until - parcel.head - parcel.position, Duration::zero()).count()} * parcel.count();
  }
  return links_[trunk].waited_s + static_cast<double>(waiting_ns) / 1e9;
}

// Stops.

void SharedLinks::sweep_at(Time time, const Link& link) {
  events_.push({.time = std::max(time, now_), .what = kLinkIsSwept, .source = link.id});
}

/// The clock of a link is ahead of a sender's, so the link learns of the stop that much later.
void SharedLinks::sweep_after_stop(const Link& link, AgentId sender) {
  std::set<Duration> positions;
  for (const FairLink::BodyId body : link.queue.bodies())
    if (link.heads[body].id.from == sender) positions.insert(link.heads[body].position);
  for (const Duration position : positions) sweep_at(now_ + position, link);
}

/// Removes the bodies and packets of stopped senders and of cancelled transfers.
void SharedLinks::sweep(Link& link) {
  catch_up(link);
  const auto forget = [&](const LinkParcel& parcel) {
    if (!is_stopped(parcel)) return false;
    if (has_body_apart(parcel)) link.pairs.erase(body_key(parcel, parcel.to));
    for (const AgentId to : receivers_of(parcel)) {
      // The sender may have restarted, and begun a new body.
      const PairState* pair = link.pairs.find(pair_key(parcel, to));
      if (pair && (pair->body == FairLink::kNoBody || is_stopped(link.heads[pair->body])))
        link.pairs.erase(pair_key(parcel, to));
    }
    link.transfers.erase({parcel.id.from, parcel.id.number});
    return true;
  };

  std::vector<std::uint32_t> removed;
  link.queue.remove_packets_if([&](std::uint32_t slot) {
    if (!forget(parcels_[slot])) return false;
    removed.push_back(slot);
    return true;
  });
  link.queue.remove_bodies_if([&](FairLink::BodyId body, std::uint32_t) { return forget(link.heads[body]); });

  for (const std::uint32_t slot : removed) {
    link.waiting_bytes -= parcels_[slot].bytes_on_links();
    discard_if_stopped(slot);
  }
  wake(link);
}

// Outages.

/// Schedules an event for the end of the link's next outage.
void SharedLinks::expect_outage(Link& link, Time after) {
  if (link.id >= kFirstLimit) return;
  const Topology& topology = simulation_.topology;
  const Outage* next = next_link_outage(topology.outages, topology.routes.trunks[link.id].link, after);
  if (!next || next->until == kNever || std::exchange(link.back_at, next->until) == next->until) return;
  events_.push({.time = std::max(next->until - link.offset, now_), .what = kLinkIsBack, .source = link.id});
}

/// Removes the bodies that the link was carrying in an outage, and lets their pairs move up. Their last packets still
/// pass, and report the loss.
void SharedLinks::remove_cut_bodies(Link& link) {
  catch_up(link);
  std::set<FairLink::BodyId> cut;
  std::map<SlotMap<2, PairState>::Key, FairLink::Tag> ends;
  for (const FairLink::ServedBody& body : link.queue.served_bodies()) {
    const LinkParcel& head = link.heads[body.id];
    const auto began = link.beginnings.find({head.id.from, head.id.number, head.to});
    if (began == link.beginnings.end() || !is_off(link, head, {began->second, now_ + link.offset})) continue;

    cut.insert(body.id);
    if (body.is_open) {
      link.pairs.find(body_key(head, head.to))->body = FairLink::kNoBody;
    } else {
      FairLink::Tag& end = ends[pair_key(head, head.to)];
      end = std::max(end, body.end);
    }
  }

  const auto moved_up = [&](FairLink::Tag tag, const SlotMap<2, PairState>::Key& key, std::uint8_t priority) {
    const auto end = ends.find(key);
    return end != ends.end() && tag >= end->second ? tag - end->second + link.queue.present(0, priority) : tag;
  };
  for (const auto& [key, end] : ends)
    if (PairState* pair = link.pairs.find(key)) pair->tag = moved_up(pair->tag, key, pair->priority);
  link.queue.retag([&](FairLink::Tag tag, FairLink::BodyId body, std::uint32_t slot) {
    const LinkParcel& parcel = body == FairLink::kNoBody ? parcels_[slot] : link.heads[body];
    return moved_up(tag, pair_key(parcel, parcel.to), priority_at_link(parcel));
  });
  link.queue.remove_bodies_if([&](FairLink::BodyId body, std::uint32_t) { return cut.contains(body); });
  wake(link);
}

}  // namespace conclave

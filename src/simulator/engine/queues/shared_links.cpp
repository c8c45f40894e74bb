#include "simulator/engine/queues/shared_links.hpp"

#include <algorithm>

#include "core/containers/prefetch.hpp"
#include "simulator/engine/agents/agent_process.hpp"
#include "simulator/engine/platform/route_extremes.hpp"
#include "simulator/engine/queues/link_paths.hpp"
#include "simulator/engine/queues/receiver_classes.hpp"

namespace conclave {

namespace {

// The kinds of events, in the order in which those of one instant are handled.
constexpr Occurrence kSenderStops = Occurrence::alarm, kParcelArrives = Occurrence::arrival,
                     kLinkIsFree = Occurrence::ready;

/// The time that a packet takes on the slowest link of the platform, as far as all receivers can remember it.
Duration longest_packet_time(const Topology& topology) {
  if (topology.routes.on_demand()) return ShortArrivals::kLimit;
  SerialisationRate slowest = RouteExtremes(topology).slowest;
  for (const Destination& each : topology.destinations) slowest = slower(slowest, topology.routes.access[each.host].up);
  return std::min(slowest.of(kPacketBytes), ShortArrivals::kLimit);
}

}  // namespace

void count_unqueued_trunks(const Simulation& simulation, const LinkParcel& parcel, TrunkCrossings& crossings) {
  if (parcel.lost) return;
  for (const std::uint32_t trunk : trunks_between(simulation.topology, parcel.id.from, parcel.to))
    if (!simulation.topology.routes.trunks[trunk].has_queue)
      crossings.add(simulation,
                    {trunk, parcel.bytes_on_links(), parcel.head, std::max(parcel.left, parcel.own_link_left)});
}

SharedLinks::SharedLinks(Simulation& simulation)
    : simulation_(simulation),
      colocation_(simulation.topology),
      reported_backlogs_(simulation.agents.size()),
      outgoing_waited_s_(simulation.topology.routes.access.size()),
      incoming_waited_s_(simulation.topology.routes.access.size()) {
  const Topology& topology = simulation.topology;
  const auto meets_queue = [&](const Destination& each) { return topology.routes.meets_shared_queue[each.host] != 0; };
  if (std::ranges::none_of(topology.destinations, meets_queue)) return;

  const bool changes_latencies = topology.changing_links.changes_latencies();
  must_keep_order_ = changes_latencies || !simulation.network.pair_orders.empty();
  packet_presence_max_ = longest_packet_time(topology);

  // These would treat the copies of one batch differently.
  if (topology.routes.on_demand() || changes_latencies || !topology.outages.links.empty() ||
      simulation.network.mobility)
    return;
  classes_ = receiver_classes(topology);
}

void SharedLinks::accept(LinkParcel&& parcel) {
  const std::uint32_t slot = parcels_.take();
  parcels_[slot] = std::move(parcel);
  schedule(slot);
}

void SharedLinks::accept(const SenderStop& stop) {
  stops_[stop.sender].push_back(stop);
  events_.push({.time = stop.at, .what = kSenderStops, .source = index(stop.sender)});
}

void SharedLinks::run(Time ends, SharedLinkOutput& output) {
  output_ = &output;
  while (next_due() < ends) {
    const QueueEntry event = events_.top();
    events_.pop();
    CONCLAVE_ASSERT(event.time >= now_);
    now_ = event.time;

    if (event.what == kParcelArrives) {
      on_parcel(event.slot);
    } else if (event.what == kLinkIsFree) {
      on_turn(event.source);
    } else {
      on_stop(AgentId{event.source});
    }
  }
  output_ = nullptr;
}

double SharedLinks::waited_s(std::uint32_t trunk, Time until) const {
  return trunk < links_.size() ? links_[trunk].waited_s + links_[trunk].queue.waited_s(until) : 0;
}

void SharedLinks::schedule(std::uint32_t slot) {
  const LinkParcel& parcel = parcels_[slot];
  events_.push({.time = std::max(now_, std::min(parcel.head + parcel.position, kFarFuture)),
                .what = kParcelArrives,
                .source = index(parcel.id.from),
                .slot = slot,
                .number = parcel.serial});
}

void SharedLinks::on_parcel(std::uint32_t slot) {
  LinkParcel& parcel = parcels_[slot];
  if (discard_if_stopped(slot)) return;
  if (parcel.link == kAtExit) return leave(release(slot));
  if (parcel.link == kAtFatPipe) return pass_fat_pipe(slot);

  const RouteTable& routes = simulation_.topology.routes;
  const std::uint32_t host = simulation_.topology.destinations[index(parcel.to)].host;
  if (parcel.is_batch() && routes.has_card(host) && parcel.link == routes.cards[host].down)
    return on_batch_at_cards(slot);
  enter_link(slot);
}

/// Gives the first host of a batch its copies. The rest goes on to the next host, so that a broadcast to hundreds of
/// cards never needs a parcel for each of them at once.
void SharedLinks::on_batch_at_cards(std::uint32_t slot) {
  const Topology& topology = simulation_.topology;
  const auto host_of = [&](AgentId id) { return topology.destinations[index(id)].host; };
  LinkParcel& batch = parcels_[slot];
  const std::uint32_t host = host_of(batch.to);
  const auto last = std::ranges::find_if(batch.receivers, [&](AgentId id) { return host_of(id) != host; }) - 1;

  const std::uint32_t front = parcels_.take();
  parcels_[front] =
      batch.split_off(colocation_.among({batch.to, index(*last) - index(batch.to) + 1}, host), colocation_);
  if (batch.is_batch()) {
    batch.link = topology.routes.cards[host_of(batch.to)].down;
    schedule(slot);
  } else {
    release(slot);
  }
  enter_link(front);
}

void SharedLinks::enter_link(std::uint32_t slot) {
  const LinkParcel& parcel = parcels_[slot];
  Link& link = link_at(parcel.link);
  if (link.queue.empty() && link.free_at <= now_) return carry(link, slot, now_);
  if (may_reserve(link, parcel)) {
    report_backlog(link, parcel, parcel.bytes_on_links());
    carry(link, slot, link.free_at);
    link.reserved_until = link.free_at;
    return;
  }
  if (parcel.is_batch() && link.queue.has_sender(parcel.id.from)) return split_batch(slot);

  if (link.queue.empty()) events_.push({.time = link.free_at, .what = kLinkIsFree, .source = parcel.link});
  enqueue(link, slot);
}

void SharedLinks::on_turn(std::uint32_t trunk) {
  Link& link = links_[trunk];
  while (!link.queue.empty()) {
    const std::uint32_t slot = link.queue.choose().slot;
    if (discard_if_stopped(slot)) {
      link.queue.discard();
      continue;
    }

    // Flows that came later may have made the sender's backlog longer than it was told.
    const LinkParcel& parcel = parcels_[slot];
    link.queue.serve(parcel.bytes_on_links());
    if (!parcel.is_packet())
      report_backlog(link, parcel, link.queue.bytes_until_served(flow_of(parcel, priority_at_link(parcel))));

    carry(link, slot, now_);
    break;
  }

  if (const auto next = link.queue.look_ahead()) prefetch_bytes(&parcels_[*next], sizeof(LinkParcel));
  if (!link.queue.empty()) events_.push({.time = link.free_at, .what = kLinkIsFree, .source = trunk});
}

void SharedLinks::on_stop(AgentId sender) {
  reported_backlogs_[index(sender)] = {};
  limited_.erase(sender);
  fat_pipes_.erase(fat_pipes_.lower_bound({sender, AgentId{0}, 0}), fat_pipes_.upper_bound({sender, kNobody, 0}));
}

SharedLinks::Link& SharedLinks::link_at(std::uint32_t trunk) {
  const Topology& topology = simulation_.topology;
  while (links_.size() <= trunk)
    links_.push_back({topology.changing_links.rate_of(topology.routes.trunks[links_.size()])});
  return links_[trunk];
}

/// Only the sender's card knows priorities. For a host without an access link, that is the first link of the route.
bool SharedLinks::is_at_senders_card(const LinkParcel& parcel) const {
  const std::uint32_t host = simulation_.topology.destinations[index(parcel.id.from)].host;
  return parcel.next_hop == (simulation_.topology.routes.has_access_link(host) ? 1 : 2);
}

/// Nothing that comes later overtakes a packet, so its turn is known if only packets are ahead of it. That spares the
/// queue the batches, and the packets behind them, unless something can happen to them while they wait.
bool SharedLinks::may_reserve(const Link& link, const LinkParcel& parcel) const {
  if (!parcel.is_batch() && (!parcel.is_packet() || link.reserved_until <= now_)) return false;
  if (!link.queue.empty() || link.free_at >= simulation_.ending.stop_at()) return false;

  const Agent& from = simulation_.agents[parcel.id.from];
  return !simulation_.topology.outages.any() && !simulation_.network.link_faults.cuts(from.id) &&
         !(from.process && from.process->may_lose_unsent());
}

/// A packet joins its pair's flow only to stay behind earlier pieces, or where priorities must order it.
void SharedLinks::enqueue(Link& link, std::uint32_t slot) {
  const LinkParcel& parcel = parcels_[slot];
  const std::uint8_t priority = priority_at_link(parcel);
  const FlowKey flow = flow_of(parcel, priority);
  const auto copies = static_cast<std::uint32_t>(parcel.is_last() ? parcel.count() : 0);
  const TurnQueue::Item item{slot, copies, parcel.bytes_on_links(), parcel.id.number, now_};

  const bool has_priorities = simulation_.network.priorities && is_at_senders_card(parcel);
  if (parcel.is_packet() && !has_priorities && !link.queue.has(flow)) {
    link.queue.add_to_lane(item);
    report_backlog(link, parcel, link.queue.bytes_until_lane_is_served());
  } else {
    link.queue.add(flow, priority, item);
    report_backlog(link, parcel, link.queue.bytes_until_served(flow));
  }
}

/// Lets each copy of a batch come to the link by itself, because some of them may have to follow earlier pieces.
void SharedLinks::split_batch(std::uint32_t slot) {
  const LinkParcel batch = release(slot);
  for (std::size_t i = 0; i < batch.receivers.size(); i++) accept(batch.copy_of_batch(i, colocation_));
}

/// Tells a sender that its parcel is through only after so many more bytes, as a full socket buffer would. Short waits
/// and small changes are not worth an event.
void SharedLinks::report_backlog(const Link& link, const LinkParcel& parcel, std::uint64_t bytes) {
  constexpr Duration kReportedLeast = std::chrono::milliseconds(1);
  constexpr std::int64_t kChangeDivisor = 8;
  if (parcel.is_transfer || bytes == 0) return;

  const Time begins = std::max(now_, link.free_at) - parcel.position;
  const Time until = std::min(begins + link.rate.crossing(bytes, begins + parcel.latency_before), kFarFuture);
  const Time told_at = now_ + simulation_.topology.routes.remote_lookahead;
  Time& reported = reported_backlogs_[index(parcel.id.from)];
  if (until < told_at + kReportedLeast || until < reported + (until - now_) / kChangeDivisor) return;

  reported = until;
  output_->notify(
      queue_entry(QueueEvent::backlog, told_at, parcel.id.from, static_cast<std::uint64_t>(nanoseconds(until))));
}

/// Removes a parcel that would go on now if its transfer was cancelled or its sender has stopped. The last piece of a
/// message reports the loss.
bool SharedLinks::discard_if_stopped(std::uint32_t slot) {
  if (is_cancelled(parcels_[slot])) {
    release(slot);
    return true;
  }

  const LinkParcel& waiting = parcels_[slot];
  const auto stops = stops_.find(waiting.id.from);
  if (stops == stops_.end() || waiting.is_transfer) return false;
  const auto stop = std::ranges::upper_bound(stops->second, waiting.id.number, {}, &SenderStop::messages);
  if (stop == stops->second.end() || now_ - waiting.position < stop->at) return false;

  const auto report = [&](LinkParcel&& lost) {
    lost.lost = DropReason::host_off;
    lost.head = lost.left = now_ - lost.position;
    move_to_receiver(simulation_.topology, lost);
    simulation_.network.unsent_copies.add(now_, lost.left + lost.position);
    if (stop->crash) simulation_.network.note_lost_to_crash(simulation_.meters, lost.id, lost.to, *stop->crash);
    output_->deliver(std::move(lost));
  };

  LinkParcel parcel = release(slot);
  for (std::size_t i = 0; i < parcel.receivers.size(); i++) report(parcel.copy_of_batch(i, colocation_));
  if (!parcel.is_batch() && parcel.is_last()) report(std::move(parcel));
  return true;
}

/// Requires that the link is free from that time on.
void SharedLinks::carry(Link& link, std::uint32_t slot, Time from) {
  LinkParcel& parcel = parcels_[slot];
  const Topology& topology = simulation_.topology;
  const Trunk& trunk = topology.routes.trunks[parcel.link];
  const Time start = from - parcel.position, begins = start + parcel.latency_before;
  const Duration takes = parcel.crossing(link.rate, begins);
  link.free_at = free_after(from, takes);

  const Duration waited = parcel.pass(start, takes, link.rate.at(begins).rate.of(parcel.bytes));
  link.waited_s += seconds(waited);
  simulation_.meters.long_queues.add(
      kNobody, {waited / parcel.count(), LongQueues::Place::trunk, kNobody, parcel.link, priority_at_link(parcel)});

  const std::uint32_t from_host = topology.destinations[index(parcel.id.from)].host;
  const bool is_card = topology.routes.is_card(parcel.link), is_incoming = is_card && trunk.host != from_host;
  double& host_waited_s = is_incoming ? incoming_waited_s_[trunk.host] : outgoing_waited_s_[from_host];
  host_waited_s += seconds(waited);
  if (is_card) {
    simulation_.meters.cards.add(trunk.host, is_incoming ? AccessDirection::down : AccessDirection::up, begins, takes);
  } else {
    crossings_.add(simulation_, {parcel.link, parcel.bytes_on_links(), begins, begins + takes});
    note_contention(link, parcel, {begins, begins + takes});
  }

  // The executor ends a transfer when a link of its route goes down.
  if (!parcel.is_transfer && is_link_off(topology.outages, trunk.link, begins, begins + takes))
    parcel.lost = DropReason::link_off;
  move_on(slot);
}

/// Records the crossing of a transfer's piece if another flow waits meanwhile.
void SharedLinks::note_contention(const Link& link, const LinkParcel& parcel, TimeWindow crossing) {
  if (!parcel.is_transfer || link.queue.flows() < 2 || crossing.until <= crossing.from) return;
  std::vector<ContendedPeriod>& periods = contention_[simulation_.topology.routes.trunks[parcel.link].link];
  if (periods.empty() || crossing.from > periods.back().window.until + kLoadSlice)
    return periods.push_back({crossing, 1});

  ContendedPeriod& last = periods.back();
  const double busy_s =
      last.utilisation * seconds(last.window.until - last.window.from) + seconds(crossing.until - crossing.from);
  last.window.until = std::max(last.window.until, crossing.until);
  last.utilisation = std::min(1.0, busy_s / seconds(last.window.until - last.window.from));
}

/// Fat pipes give each pair and each transfer its own queue, so the parcel's turn is known at once.
void SharedLinks::pass_fat_pipe(std::uint32_t slot) {
  LinkParcel& parcel = parcels_[slot];
  const Topology& topology = simulation_.topology;
  const Destination& from = topology.destinations[index(parcel.id.from)];
  const Destination& to = topology.destinations[index(parcel.to)];

  const auto pipe = fat_pipes_.try_emplace({parcel.id.from, parcel.to, flow_of(parcel, 0).channel}).first;
  Time& free_at = pipe->second;
  const Time start = std::max(parcel.head, free_at), begins = start + parcel.latency_before;
  const SerialisationRate best = topology.routes.between_zones(from.zone, to.zone).rate;
  const Duration takes = std::max(parcel.crossing(LinkRate(best), begins),
                                  topology.changing_links.crossing_of_fat_pipes(topology.routes, from.zone, to.zone,
                                                                                parcel.bytes_on_links(), begins));
  free_at = free_after(start, takes);
  if (parcel.is_transfer && parcel.is_last()) fat_pipes_.erase(pipe);

  const Duration waited = parcel.pass(start, takes, best.of(parcel.bytes));
  outgoing_waited_s_[from.host] += seconds(waited);
  simulation_.meters.long_queues.add(kNobody, {waited, LongQueues::Place::route, parcel.id.from, index(parcel.to)});

  // It goes on only at its turn, because its sender may stop before then.
  move_to_next_queue(topology, parcel);
  schedule(slot);
}

void SharedLinks::move_on(std::uint32_t slot) {
  move_to_next_queue(simulation_.topology, parcels_[slot]);
  if (parcels_[slot].link == kAtExit) return leave(release(slot));
  schedule(slot);
}

/// Hands a parcel that has passed its last shared queue to its receivers.
void SharedLinks::leave(LinkParcel&& parcel) {
  count_unqueued_trunks(simulation_, parcel, crossings_);
  if (!parcel.is_batch()) return leave_singly(std::move(parcel));
  if (may_stay_batch(parcel)) return output_->deliver_batch(parcel);
  for (std::size_t i = 0; i < parcel.receivers.size(); i++) leave_singly(parcel.copy_of_batch(i, colocation_));
}

void SharedLinks::leave_singly(LinkParcel&& parcel) {
  if (simulation_.network.link_faults.cuts(parcel.id.from)) apply_senders_limit(parcel);
  move_to_receiver(simulation_.topology, parcel);
  if (must_keep_order_) keep_order(parcel);
  output_->deliver(std::move(parcel));
}

/// What waits for a slower link has not left its sender, so a limit that begins meanwhile slows it too.
void SharedLinks::apply_senders_limit(LinkParcel& parcel) {
  const Topology& topology = simulation_.topology;
  const Agent& from = simulation_.agents[parcel.id.from];
  const std::uint32_t zone = topology.destinations[index(parcel.to)].zone;
  const SerialisationRate own = topology.routes.access[from.host].up;
  const SerialisationRate core = topology.routes.between_zones(topology.routes.zone[from.host], zone).rate;
  if (slower(own, core) == own) return;

  LimitedSender& sender = limited_[from.id];
  Time& route_free = sender.route_free[zone];
  const Time start = std::max({parcel.head, sender.limit_free, route_free});
  if (start == parcel.head && !simulation_.network.link_faults.limit(from.id, start)) return;

  // A fat pipe does not make the receivers of one zone wait for each other.
  const Duration at_limit = parcel.crossing(simulation_.network.uplink_rate(topology, from), start);
  const Duration on_route = parcel.crossing(LinkRate(core), start);
  sender.limit_free = free_after(start, at_limit);
  if (!has_slow_fat_pipe(topology, from.id, parcel.to)) route_free = free_after(start, on_route);
  outgoing_waited_s_[from.host] += seconds(parcel.pass(start, std::max(at_limit, on_route), parcel.alone));
}

/// True if nothing but a loss or a delay by a link rule can happen to the copies.
bool SharedLinks::may_stay_batch(const LinkParcel& batch) const {
  const Network& network = simulation_.network;
  return !simulation_.topology.outages.any() && !network.link_faults.doubles() &&
         !network.link_faults.cuts(batch.id.from) && batch.broadcast->turn <= packet_presence_max_ &&
         !network.logs_departure(simulation_.meters, batch.id.departed, std::max(batch.left, batch.own_link_left));
}

/// Lets no parcel reach its receiver before an earlier one of its pair, which a slower receiver or a falling latency
/// would allow.
void SharedLinks::keep_order(LinkParcel& parcel) {
  const Topology& topology = simulation_.topology;
  const bool is_slowed = parcel.is_packet() && has_slower_receiver(topology, parcel.id.from, parcel.to);
  const bool changes_latencies = topology.changing_links.changes_latencies();
  if (!is_slowed && !changes_latencies) return;

  PairTimes& latest = latest_arrivals_[{parcel.id.from, parcel.to}];
  if (changes_latencies) {
    parcel.position = std::max(parcel.position, latest.head + Duration(1) - parcel.head);
    latest.head = parcel.head + parcel.position;
  }
  if (is_slowed) {
    const Time received = parcel.head + topology.destinations[index(parcel.to)].down.of(parcel.bytes);
    parcel.position += std::max(received - parcel.left, Duration::zero());
  }
  if (parcel.is_packet()) parcel.position = std::max(parcel.position, latest.tail - parcel.left);
  latest.tail = std::max(latest.tail, parcel.left + parcel.position);

  if (latest_arrivals_.size() <= 2 * arrivals_kept_) return;
  std::erase_if(latest_arrivals_, [this](const auto& pair) { return pair.second.tail < now_; });
  arrivals_kept_ = latest_arrivals_.size();
}

LinkParcel SharedLinks::release(std::uint32_t slot) {
  parcels_.give_back(slot);
  return std::move(parcels_[slot]);
}

}  // namespace conclave

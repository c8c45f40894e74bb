#include "simulator/engine/queues/shared_links.hpp"

#include <algorithm>

#include "core/messages/message_selector.hpp"
#include "simulator/engine/platform/route_extremes.hpp"
#include "simulator/engine/queues/link_paths.hpp"
#include "simulator/engine/queues/receiver_classes.hpp"

namespace conclave {

namespace {

/// The time that a packet takes on the slowest link of the platform, as far as all receivers can remember it.
Duration longest_packet_time(const Topology& topology) {
  if (topology.routes.on_demand()) return ShortArrivals::kLimit;
  SerialisationRate slowest = RouteExtremes(topology).slowest;
  for (const Destination& each : topology.destinations) slowest = slower(slowest, topology.routes.access[each.host].up);
  return std::min(slowest.of(kPacketBytes), ShortArrivals::kLimit);
}

}  // namespace

void count_unqueued_trunks(const Simulation& simulation, const LinkParcel& parcel, TrunkCrossings& crossings) {
  if (parcel.lost || parcel.is_estimate() || parcel.is_duplicate()) return;
  const std::uint64_t bytes = parcel.bytes * static_cast<std::uint64_t>(parcel.count());
  const Time begins = parcel.part ? parcel.part->began : parcel.head;
  for (const std::uint32_t trunk : trunks_between(simulation.topology, parcel.id.from, parcel.to))
    if (!simulation.topology.routes.trunks[trunk].has_queue)
      crossings.add(simulation, {trunk, bytes, begins, std::max(parcel.left, parcel.own_link_left)});
}

SharedLinks::SharedLinks(Simulation& simulation)
    : simulation_(simulation),
      colocation_(simulation.topology),
      reported_backlogs_(simulation.agents.size()),
      outgoing_waited_s_(simulation.topology.routes.access.size()),
      incoming_waited_s_(simulation.topology.routes.access.size()) {
  if (simulation.network.priorities)
    for (const MessageRule& rule : message_rules_in(simulation.scenario.resolved))
      highest_priority_ = std::max(highest_priority_, static_cast<std::uint8_t>(rule.priority.value_or(0)));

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

void SharedLinks::cancel_transfer(Time now, const CopyId& id) {
  cancelled_.emplace(id.from, id.number);
  for (const std::deque<Link>* links : {&links_, &limits_})
    for (const Link& link : *links)
      if (link.transfers.contains({id.from, id.number})) sweep_at(now, link);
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
    } else if (event.what == kLinkIsDue) {
      on_due(link_at(event.source));
    } else if (event.what == kLinkIsSwept) {
      sweep(link_at(event.source));
    } else if (event.what == kLinkIsBack) {
      remove_cut_bodies(link_at(event.source));
    } else {
      on_stop(AgentId{event.source});
    }
  }
  output_ = nullptr;
}

void SharedLinks::schedule(std::uint32_t slot) {
  const LinkParcel& parcel = parcels_[slot];
  events_.push({.time = std::max(now_, std::min(parcel.head + parcel.position, kFarFuture)),
                .what = kParcelArrives,
                .copy = static_cast<std::uint8_t>(parcel.id.copy),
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
  if (!routes.has_card(host) || parcel.link != routes.cards[host].down) return enter_link(slot);
  if (parcel.is_batch()) return on_batch_at_cards(slot);
  enter_card(slot);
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
  enter_card(front);
}

void SharedLinks::on_stop(AgentId sender) {
  reported_backlogs_[index(sender)] = {};
  std::erase_if(fat_pipes_, [sender](const auto& pipe) {
    return std::get<0>(pipe.first) == sender && std::get<2>(pipe.first) < kPriorities;
  });
  for (const std::deque<Link>* links : {&links_, &limits_})
    for (const Link& link : *links)
      if (!link.queue.empty()) sweep_after_stop(link, sender);
}

/// The first stop that can lose a message, or null.
const SenderStop* SharedLinks::stop_of(const LinkParcel& parcel) const {
  const auto stops = stops_.find(parcel.id.from);
  if (stops == stops_.end() || parcel.is_transfer()) return nullptr;
  const auto stop = std::ranges::upper_bound(stops->second, parcel.id.number, {}, &SenderStop::messages);
  return stop == stops->second.end() ? nullptr : &*stop;
}

/// True if the parcel's transfer was cancelled, or if its sender has stopped by the time at which it would go on now.
bool SharedLinks::is_stopped(const LinkParcel& parcel) const {
  if (parcel.is_transfer()) return is_cancelled(parcel.id);
  const SenderStop* stop = stop_of(parcel);
  return stop && now_ - parcel.position >= stop->at;
}

/// Removes a parcel that is stopped. A packet reports the loss of its message.
bool SharedLinks::discard_if_stopped(std::uint32_t slot) {
  if (!is_stopped(parcels_[slot])) return false;
  LinkParcel parcel = release(slot);
  if (parcel.is_transfer() || parcel.is_estimate()) return true;

  const SenderStop* stop = stop_of(parcel);
  const auto report = [&](LinkParcel&& lost) {
    lost.lost = DropReason::host_off;
    lost.head = lost.left = now_ - lost.position;
    move_to_receiver(simulation_.topology, lost);
    simulation_.network.unsent_copies.add(now_, lost.left + lost.position);
    if (stop->crash) simulation_.network.note_lost_to_crash(simulation_.meters, lost.id, lost.to, *stop->crash);
    output_->deliver(std::move(lost));
  };

  for (std::size_t i = 0; i < parcel.receivers.size(); i++) report(parcel.copy_of_batch(i, colocation_));
  if (!parcel.is_batch()) report(std::move(parcel));
  return true;
}

/// `start` is on the sender's clock.
Duration SharedLinks::crossing_of_fat_pipe(const LinkParcel& parcel, std::uint64_t bytes, Time start) const {
  const Topology& topology = simulation_.topology;
  const std::uint32_t from = topology.destinations[index(parcel.id.from)].zone;
  const std::uint32_t to = topology.destinations[index(parcel.to)].zone;
  return std::max(
      topology.routes.between_zones(from, to).rate.of(bytes),
      topology.changing_links.crossing_of_fat_pipes(topology.routes, from, to, bytes, start + parcel.latency_before));
}

/// Fat pipes give the messages of a pair one queue, whatever their priorities, and each transfer another. Nothing
/// shares, so the parcel's turn is known at once.
void SharedLinks::pass_fat_pipe(std::uint32_t slot) {
  LinkParcel& parcel = parcels_[slot];
  const Topology& topology = simulation_.topology;
  const std::uint64_t channel = parcel.is_transfer() ? channel_of(parcel) : 0;
  const auto pipe = fat_pipes_.try_emplace({parcel.id.from, parcel.to, channel}).first;

  if (parcel.is_estimate()) {
    estimate_at_fat_pipe(parcel, pipe->second);
  } else {
    const Time start = std::max(parcel.head, pipe->second);
    const Duration takes = crossing_of_fat_pipe(parcel, parcel.bytes_on_links(), start);
    pipe->second = free_after(start, takes);
    if (parcel.is_transfer()) fat_pipes_.erase(pipe);

    const std::uint32_t host = topology.destinations[index(parcel.id.from)].host;
    const SerialisationRate best = topology.routes.between(host, topology.destinations[index(parcel.to)].host).rate;
    const Duration waited = parcel.pass(start, takes, best.of(parcel.bytes));
    outgoing_waited_s_[host] += seconds(waited);
    simulation_.meters.long_queues.add(kNobody, {waited, LongQueues::Place::route, parcel.id.from, index(parcel.to)});
  }

  // It goes on only at its turn, because its sender may stop before then.
  move_to_next_queue(topology, parcel);
  schedule(slot);
}

/// Books the time of a body. After a revision, the bytes that have not come yet still need their time.
void SharedLinks::estimate_at_fat_pipe(LinkParcel& estimate, Time& free_at) const {
  if (estimate.lost) return;
  const Time until = std::min(estimate.head + estimate.part->lasts, kFarFuture);
  const std::uint64_t bytes_left = estimate.part->bytes_left;

  if (estimate.part->is_head()) {
    estimate.head = estimate.left = std::max(estimate.head, free_at);
    const Duration whole = crossing_of_fat_pipe(estimate, estimate.bytes, estimate.head);
    free_at = free_after(estimate.head, whole - crossing_of_fat_pipe(estimate, kPacketBytes, estimate.head + whole));
  } else {
    free_at = std::max(free_at, free_after(estimate.head, crossing_of_fat_pipe(estimate, bytes_left, estimate.head)));
  }
  estimate.set_estimate(estimate.part->rank, std::max(until, free_at) - estimate.head, bytes_left);
}

void SharedLinks::move_on(std::uint32_t slot) {
  move_to_next_queue(simulation_.topology, parcels_[slot]);
  if (parcels_[slot].link == kAtExit) return leave(release(slot));
  schedule(slot);
}

/// Hands a parcel that has passed its last shared queue to its receivers.
void SharedLinks::leave(LinkParcel&& parcel) {
  if (parcel.limits_passed == 0) count_unqueued_trunks(simulation_, parcel, crossings_);
  if (!parcel.is_batch()) return leave_singly(std::move(parcel));
  if (may_stay_batch(parcel)) return output_->deliver_batch(parcel);
  for (std::size_t i = 0; i < parcel.receivers.size(); i++) leave_singly(parcel.copy_of_batch(i, colocation_));
}

void SharedLinks::leave_singly(LinkParcel&& parcel) {
  if (simulation_.network.link_faults.cuts(parcel.id.from) && enter_limit(parcel)) return accept(std::move(parcel));
  move_to_receiver(simulation_.topology, parcel);
  if (must_keep_order_) keep_order(parcel);
  output_->deliver(std::move(parcel));
}

/// What waits for a slower link has not left its sender, so a limit that begins meanwhile slows it too. Such a parcel
/// therefore passes two further links: one with the sender's limits, and one that keeps it to the rate of its route
/// once a limit ends. Returns false if it has no such link before it.
bool SharedLinks::enter_limit(LinkParcel& parcel) {
  const Topology& topology = simulation_.topology;
  const Agent& from = simulation_.agents[parcel.id.from];
  const std::uint32_t zone = topology.destinations[index(parcel.to)].zone;
  const SerialisationRate own = topology.routes.access[from.host].up;
  const SerialisationRate core = topology.routes.between_zones(topology.routes.zone[from.host], zone).rate;
  const LinkRate limited = simulation_.network.uplink_rate(topology, from);
  if (parcel.limits_passed == 2 || slower(own, core) == own || limited.is_steady(kStartOfRun, kNever)) return false;

  // A fat pipe does not make the receivers of one zone wait for each other, nor their transfers.
  const bool is_limit = parcel.limits_passed == 0, is_pipe = has_slow_fat_pipe(topology, from.id, parcel.to);
  if (!is_limit && is_pipe && parcel.is_transfer()) return false;
  const std::uint64_t way = is_limit  ? 0
                            : is_pipe ? std::uint64_t{2} << 32 | index(parcel.to)
                                      : std::uint64_t{1} << 32 | zone;

  const auto next_id = static_cast<std::uint32_t>(kFirstLimit + limits_.size());
  const auto [known, is_new] = limit_ids_.try_emplace({from.id, way}, next_id);
  if (is_new) limits_.push_back({next_id, is_limit ? limited : LinkRate(core)});

  parcel.limits_passed++;
  parcel.link = known->second;
  parcel.latency_before = {};
  return true;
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
  const bool is_slowed = has_slower_receiver(topology, parcel.id.from, parcel.to);
  const bool changes_latencies = topology.changing_links.changes_latencies();
  if (!is_slowed && !changes_latencies) return;

  PairTimes& latest = latest_arrivals_[{parcel.id.from, parcel.to}];
  if (changes_latencies) {
    parcel.position = std::max(parcel.position, latest.head + Duration(1) - parcel.head);
    latest.head = parcel.head + parcel.position;
  }
  if (is_slowed) wait_for_slower_receiver(topology, parcel);
  parcel.position = std::max(parcel.position, latest.tail - parcel.left);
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

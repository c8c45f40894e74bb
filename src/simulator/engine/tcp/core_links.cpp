#include "simulator/engine/tcp/core_links.hpp"

#include <algorithm>
#include <utility>

#include "simulator/engine/tcp/segment_faults.hpp"
#include "simulator/engine/tcp/tcp_network.hpp"

namespace conclave {

TcpCoreLinks::TcpCoreLinks(Simulation& simulation) : simulation_(simulation), loads_(simulation) {
  const RouteTable& routes = simulation.topology.routes;
  std::vector<Duration> down(routes.zones, kLongestDuration);
  for (const Destination& each : simulation.topology.destinations) {
    lead_ = std::min(lead_, routes.access[each.host].up_latency);
    down[each.zone] = std::min(down[each.zone], each.down_latency);
  }

  if (routes.trunks.empty()) return;
  for (std::uint32_t pair = 0; pair < routes.core.size(); pair++) {
    const std::uint32_t from = pair / routes.zones, to = pair % routes.zones;
    const Duration core = routes.between_zones(from, to).latency;
    Duration behind = lead_ + core + down[to];
    if (core < Duration::zero()) behind = std::min(lead_ + down[to], routes.smallest_latency);  // see until_first_hop

    std::vector<CoreHop>& hops = between_.emplace_back();
    if (!routes.trunks_between.empty()) hops = read_hops(from, to);
    for (const CoreHop& hop : hops) behind -= hop.after;

    // The receiver's card comes as late as the lookahead of the platform allows.
    if (!routes.cards.empty()) {
      const Duration rest = behind - std::max(lead_ + down[to], routes.remote_lookahead);
      hops.insert(hops.begin(), {CoreHop::kSendersCard, {}});
      hops.push_back({CoreHop::kReceiversCard, std::max(rest, Duration::zero())});
      behind -= hops.back().after;
    }

    // Two hosts of a graph have a latency between them, but a zone of one host has no route to itself.
    if (!hops.empty() && (from != to || behind > Duration::zero())) lookahead_ = std::min(lookahead_, behind);
  }
}

std::vector<CoreHop> TcpCoreLinks::read_hops(std::uint32_t from_zone, std::uint32_t to_zone) const {
  const RouteTable& routes = simulation_.topology.routes;
  std::vector<CoreHop> hops;
  Duration left = std::max(routes.between_zones(from_zone, to_zone).latency, Duration::zero()), after{};
  for (const std::uint32_t trunk : routes.trunks_on_the_way(from_zone, to_zone)) {
    hops.push_back({trunk, after});
    after = std::min(routes.trunks[trunk].latency, left);
    left -= after;
  }
  return hops;
}

std::span<const CoreHop> TcpCoreLinks::hops(std::uint32_t from_host, std::uint32_t to_host) {
  const RouteTable& routes = simulation_.topology.routes;
  const std::uint32_t from_zone = routes.zone[from_host], to_zone = routes.zone[to_host];
  if (!routes.on_demand()) {
    if (between_.empty()) return {};
    std::span<const CoreHop> hops = between_[std::size_t{from_zone} * routes.zones + to_zone];
    if (!routes.cards.empty() && !routes.has_card(from_host)) hops = hops.subspan(1);
    if (!routes.cards.empty() && !routes.has_card(to_host)) hops = hops.first(hops.size() - 1);
    return hops;
  }

  const auto [known, fresh] = found_.try_emplace(RouteTable::pair(from_zone, to_zone));
  if (fresh) known->second = read_hops(from_zone, to_zone);
  return known->second;
}

Duration TcpCoreLinks::until_first_hop(std::uint32_t from_host, std::uint32_t to_host) const {
  const RouteTable& routes = simulation_.topology.routes;
  const Duration shortcut = std::min(routes.between(from_host, to_host).latency, Duration::zero());
  return std::max(routes.access[from_host].up_latency + shortcut - lead_, Duration::zero());
}

std::uint32_t TcpCoreLinks::next_trunk(const Burst& burst) const {
  const Topology& topology = simulation_.topology;
  if (burst.hop->trunk == CoreHop::kSendersCard)
    return topology.routes.cards[topology.destinations[index(burst.from)].host].up;
  if (burst.hop->trunk == CoreHop::kReceiversCard)
    return topology.routes.cards[topology.destinations[index(burst.to)].host].down;
  return burst.hop->trunk;
}

TcpCoreLinks::Shared& TcpCoreLinks::link_at(std::uint32_t trunk) {
  const RouteTable& routes = simulation_.topology.routes;
  while (links_.size() <= trunk) {
    const auto next = static_cast<std::uint32_t>(links_.size());
    const bool has_priorities = simulation_.network.priorities && routes.is_card(next);
    links_.push_back({BurstQueue(simulation_.scenario.network.queue, has_priorities), routes.trunks[next].rate});
  }
  return links_[trunk];
}

void TcpCoreLinks::handle(const QueueEntry& entry, Burst&& burst, TcpScheduler& scheduler) {
  const bool turn = tcp_event_of(entry) == TcpEvent::core_turn;
  const std::uint32_t trunk = turn ? entry.source : next_trunk(burst);
  const std::uint8_t priority = !turn && burst.hop->trunk == CoreHop::kSendersCard ? burst.priority : 0;
  BurstQueue& queue = link_at(trunk).queue;
  if (const auto grant = turn ? queue.take_turn(entry.time, burst) : queue.admit(burst, priority))
    carry(trunk, *grant, std::move(burst), scheduler);
  if (const Time due = queue.claim_turn(entry.time); due != kNever)
    scheduler.remind(tcp_entry(TcpEvent::core_turn, due, kNobody, trunk));
}

void TcpCoreLinks::carry(std::uint32_t trunk, const BurstQueue::Grant& grant, Burst&& burst, TcpScheduler& scheduler) {
  Shared& link = links_[trunk];
  const ChangingLinks& changing = simulation_.topology.changing_links;
  const LinkRate rate =
      changing.any() ? changing.rate_of(simulation_.topology.routes.trunks[trunk]) : LinkRate(link.rate);
  const Time begins = std::min(grant.start + lead_, kFarFuture);
  const Duration takes = rate.crossing(burst.bytes, begins);

  link.queue.occupy(grant, burst, takes);
  link.waited_s += seconds(grant.start - burst.head) * static_cast<double>(burst.messages.size());
  if (simulation_.topology.routes.is_card(trunk)) {
    const AccessDirection direction =
        burst.hop->trunk == CoreHop::kSendersCard ? AccessDirection::up : AccessDirection::down;
    simulation_.meters.cards.add(simulation_.topology.routes.trunks[trunk].host, direction, begins, takes);
  } else {
    loads_.add({trunk, burst.bytes, begins, begins + takes});
  }

  burst.queued += grant.start - burst.head;
  simulation_.meters.long_queues.add(kNobody, {grant.start - burst.head, LongQueues::Place::trunk, kNobody, trunk});
  burst.cross(grant.start, takes, rate.crossing(burst.first_segment_bytes(), begins));
  burst.hop++;
  burst.hops_left--;
  if (!simulation_.topology.outages.links.empty() &&
      is_cut_at_trunk(simulation_, burst, simulation_.topology.routes.trunks[trunk], begins, burst.tail + lead_))
    burst.cut();

  const QueueEntry next = burst.advance();
  if (burst.hops_left == 0 && burst.connection != Burst::kDatagram) {
    note_stream_wait(burst.queued, burst.messages.size());
    simulation_.network.tcp->note_crossed(burst, scheduler);
  }
  scheduler.post(next, std::move(burst));
}

void TcpCoreLinks::carry_copy(std::uint32_t trunk, std::uint64_t bytes, SegmentBatch::Copy& copy) {
  Shared& link = link_at(trunk);
  const Time start = std::max(link.queue.free_at(), copy.head);
  const Duration takes = link.rate.of(bytes), waited = start - copy.head;
  copy.head = std::min(start + takes, kFarFuture);
  copy.queued += waited;
  link.queue.busy_until(copy.head);
  link.waited_s += seconds(waited);
  simulation_.meters.long_queues.add(kNobody, {waited, LongQueues::Place::trunk, kNobody, trunk});

  const Time begins = std::min(start + lead_, kFarFuture), ends = begins + takes;
  if (ends < link.summed_in.until) {
    link.summed_bytes += bytes;
    return;
  }
  record_summed_load(trunk);
  loads_.add({trunk, bytes, begins, ends});
  link.summed_in = {ends,
                    std::min(ends - ends.time_since_epoch() % kLoadSlice + kLoadSlice, simulation_.ending.stop_at())};
}

void TcpCoreLinks::record_summed_load(std::uint32_t trunk) {
  Shared& link = links_[trunk];
  if (link.summed_bytes == 0) return;
  loads_.add({trunk, std::exchange(link.summed_bytes, 0), link.summed_in.from, link.summed_in.from});
}

const TrunkLoads& TcpCoreLinks::loads() {
  for (std::uint32_t trunk = 0; trunk < links_.size(); trunk++) record_summed_load(trunk);
  return loads_;
}

}  // namespace conclave

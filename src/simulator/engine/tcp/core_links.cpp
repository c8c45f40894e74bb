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

  for (std::uint32_t pair = 0; pair < routes.trunks_between.size(); pair++) {
    const std::uint32_t from = pair / routes.zones, to = pair % routes.zones;
    const Duration core = routes.between_zones(from, to).latency;
    Duration behind = lead_ + core + down[to];
    if (core < Duration::zero()) behind = std::min(lead_ + down[to], routes.smallest_latency);  // see until_first_hop
    for (const CoreHop& hop : between_.emplace_back(read_hops(from, to))) behind -= hop.after;
    if (!between_.back().empty()) lookahead_ = std::min(lookahead_, behind);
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

std::span<const CoreHop> TcpCoreLinks::hops(std::uint32_t from_zone, std::uint32_t to_zone) {
  const RouteTable& routes = simulation_.topology.routes;
  if (!routes.on_demand()) {
    if (between_.empty()) return {};
    return between_[std::size_t{from_zone} * routes.zones + to_zone];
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

void TcpCoreLinks::handle(const QueueEntry& entry, Burst&& burst, TcpScheduler& scheduler) {
  const bool turn = tcp_event_of(entry) == TcpEvent::core_turn;
  const std::uint32_t trunk = turn ? entry.source : burst.hop->trunk;
  while (links_.size() <= trunk) {
    const double bits_per_second = simulation_.topology.routes.trunks[links_.size()].bytes_per_second * 8;
    links_.push_back({BurstQueue(simulation_.scenario.network.queue), SerialisationRate(bits_per_second)});
  }

  BurstQueue& queue = links_[trunk].queue;
  if (const auto grant = turn ? queue.take_turn(entry.time, burst) : queue.admit(burst))
    carry(trunk, entry.time, *grant, std::move(burst), scheduler);
  if (const Time due = queue.claim_turn(entry.time); due != kNever)
    scheduler.remind(tcp_entry(TcpEvent::core_turn, due, kNobody, trunk));
}

void TcpCoreLinks::carry(std::uint32_t trunk, Time now, const BurstQueue::Grant& grant, Burst&& burst,
                         TcpScheduler& scheduler) {
  auto& [queue, best] = links_[trunk];
  const ChangingLinks& changing = simulation_.topology.changing_links;
  const LinkRate rate = changing.any() ? changing.rate_of(simulation_.topology.routes.trunks[trunk]) : LinkRate(best);
  const Time begins = std::min(grant.start + lead_, kFarFuture);
  const Duration takes = rate.crossing(burst.bytes, begins);

  queue.occupy(grant, burst, takes);
  loads_.add({trunk, burst.bytes, begins, begins + takes});
  if (simulation_.network.traffic)
    simulation_.network.traffic->over(trunk).add({begins, begins + takes, burst.bytes}, now);

  burst.queued += grant.start - burst.head;
  simulation_.meters.long_queues.add(kNobody, {grant.start - burst.head, LongQueues::Place::trunk, kNobody, trunk});
  burst.cross(grant.start, takes, rate.crossing(burst.first_segment_bytes(), begins));
  burst.hop++;
  burst.hops_left--;
  if (!simulation_.topology.outages.links.empty() &&
      is_cut_at_trunk(simulation_, burst, simulation_.topology.routes.trunks[trunk], begins, burst.tail + lead_))
    burst.cut();

  const QueueEntry next = burst.advance();
  if (burst.connection == Burst::kBypassing && burst.hops_left == 0)
    simulation_.network.tcp->note_crossed(burst, scheduler);
  scheduler.post(next, std::move(burst));
}

}  // namespace conclave

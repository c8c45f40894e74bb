#include "simulator/engine/setup/platform_estimate.hpp"

#include <algorithm>
#include <cmath>

#include "core/assert.hpp"
#include "core/component.hpp"
#include "core/groups/geography.hpp"
#include "core/host/clock_options.hpp"
#include "core/host/disk_section.hpp"
#include "simulator/engine/agents/processors.hpp"
#include "simulator/engine/network/edge_loss.hpp"
#include "simulator/engine/tcp/socket_buffers.hpp"
#include "simulator/scenario/faults/link_loss.hpp"

namespace conclave {

namespace {

/// Where routes are looked up on demand, the estimate is made from at most this many hosts of each set of agents.
constexpr std::size_t kSampledHostsMax = 48;
/// Shared links are found from three hosts in each of at most so many areas.
constexpr std::uint32_t kSampledAreasMax = 64, kSampledAreasOnDemandMax = 16;
/// SimGrid's LV08 model multiplies latencies by this.
constexpr double kLv08Latency = 13.01;

Duration capped_duration(double ns) {
  return ns < static_cast<double>(kLongestDuration.count()) ? Duration(std::llround(ns)) : kLongestDuration;
}

Duration scaled_by(Duration duration, double factor) {
  return capped_duration(static_cast<double>(duration.count()) * factor);
}

Bandwidth bandwidth_at(SerialisationRate rate) {
  if (rate == SerialisationRate::instant()) return {0};
  return {std::max<std::uint64_t>(1, static_cast<std::uint64_t>(std::llround(rate.bytes_per_second() * 8)))};
}

/// The rate of a connection that carries one window in each round trip. `latency` is that of one way.
Bandwidth rate_of_window(std::uint64_t window_bytes, Duration latency) {
  if (latency <= Duration::zero()) return {0};
  const auto round_trip_ns = 2 * static_cast<std::uint64_t>(latency.count());
  return {std::max<std::uint64_t>(window_bytes * 8'000'000'000 / round_trip_ns, 1)};  // A buffer has at most 1 GiB.
}

/// The smaller of two quantities for which zero means "none".
template <class Amount>
Amount least_known(Amount a, Amount b) {
  return a == Amount{} || (b != Amount{} && b < a) ? b : a;
}

/// Groups of replicas need nothing from each other, so they can all be busy at the same time.
std::vector<AgentRange> shards_of(const Roster& roster) {
  std::vector<AgentRange> shards;
  for (const Group& group : roster.groups())
    if (has_replicas(group)) shards.push_back(group.agents);
  return shards;
}

/// A rate of loss on the links of a scope.
using ScopedLoss = std::pair<const LinkScope*, double>;
/// The number of pairs of different agents with each rate of loss, the highest rate first.
using PairsByLoss = std::map<double, double, std::greater<>>;

PairsByLoss pairs_by_loss(const std::vector<ScopedLoss>& losses, AgentRange senders, AgentRange receivers) {
  using Masks = std::vector<std::uint32_t>;  // an agent's directions in each scope
  const auto masks = [&](AgentId id, bool sends) {
    Masks all;
    for (const auto& [scope, rate] : losses)
      all.push_back(sends ? scope->directions_from(id) : scope->directions_to(id));
    return all;
  };
  const auto rate_between = [&](const Masks& from, const Masks& to) {
    double rate = 0;
    for (std::size_t each = 0; each < losses.size(); each++)
      if ((from[each] & to[each]) != 0) rate += (1 - rate) * losses[each].second;
    return rate;
  };

  PairsByLoss pairs;
  std::map<Masks, double> senders_by_masks, receivers_by_masks;
  for (const AgentId id : receivers) receivers_by_masks[masks(id, false)]++;
  for (const AgentId id : senders) {
    senders_by_masks[masks(id, true)]++;
    if (receivers.contains(id)) pairs[rate_between(masks(id, true), masks(id, false))]--;
  }

  for (const auto& [from, sending] : senders_by_masks)
    for (const auto& [to, receiving] : receivers_by_masks) pairs[rate_between(from, to)] += sending * receiving;
  std::erase_if(pairs, [](const auto& each) { return each.second == 0; });
  return pairs;
}

/// The highest rate that a quorum of two thirds of the agents cannot avoid. It can leave out 5/9 of the pairs.
double highest_unavoidable_rate(const PairsByLoss& pairs) {
  double all = 0, covered = 0;
  for (const auto& [rate, count] : pairs) all += count;
  for (const auto& [rate, count] : pairs) {
    covered += count;
    if (9 * (all - covered) < 4 * all) return rate;
  }
  return 0;
}

/// The mean rate, but at most the highest that a quorum cannot avoid.
double unavoidable_loss(const std::vector<ScopedLoss>& losses, AgentRange senders, AgentRange receivers) {
  const PairsByLoss pairs = pairs_by_loss(losses, senders, receivers);
  const double highest = highest_unavoidable_rate(pairs);
  if (pairs.size() <= 1) return highest;

  double all = 0, lost = 0;
  for (const auto& [rate, count] : pairs) {
    all += count;
    lost += rate * count;
  }
  return std::min(highest, lost / all);
}

}  // namespace

PlatformEstimate::PlatformEstimate(const DeploymentDescription& deployment, std::shared_ptr<const Workloads> workloads,
                                   const RouteTable& routes, std::map<std::uint32_t, Loopback> declared_loopbacks,
                                   std::vector<Host> hosts, const std::vector<std::string>& host_names,
                                   std::vector<std::uint32_t> placed, RouteSampler sample, CrossedLinks links,
                                   OptionsFinder find_options)
    : deployment_(deployment),
      workloads_(std::move(workloads)),
      perfect_clocks_(
          std::ranges::none_of(deployment.groups, [](const GroupSection& group) { return group.clock != nullptr; })),
      routes_(routes),
      declared_loopbacks_(std::move(declared_loopbacks)),
      hosts_(std::move(hosts)),
      placed_(std::move(placed)),
      sample_(std::move(sample)),
      find_options_(std::move(find_options)),
      agents_on_(hosts_.size()),
      access_limits_(deployment, host_names, placed_),
      sharing_(placed_, routes.zone, routes.on_demand() ? kSampledAreasOnDemandMax : kSampledAreasMax,
               shards_of(deployment.roster), std::move(links)) {
  CONCLAVE_ASSERT(placed_.size() == deployment.roster.size());
  CONCLAVE_ASSERT(deployment.groups.size() == deployment.roster.groups().size());
  for (const std::uint32_t host : placed_) agents_on_[host]++;

  for (std::size_t position = 0; position < deployment.groups.size(); position++) {
    const GroupSection& group = deployment.groups[position];
    const auto add = [&](const Value& configured) {
      for (const Value::Entry& option : configured.entries)
        if (const Group* named = deployment.roster.find(option.value.text)) naming_[named->name].insert(position);
    };
    naming_[group.name].insert(position);
    add(group.protocol.options);
    for (const auto& layer : group.layers) add(layer.options);
  }

  if (deployment.network.tcp()) {
    const auto shared = std::make_shared<const std::vector<std::uint32_t>>(placed_);
    for (const LinkFault* fault : deployment.permanent_faults)
      if (const double rate = random_loss_rate(*fault, deployment.roster); rate > 0)
        losses_.push_back({fault, rate, LinkScope(*fault, false, deployment.roster.size(), host_names, shared)});
  }
}

std::vector<const Group*> PlatformEstimate::groups_naming(const Roster& roster, const Group& group) const {
  const auto known = naming_.find(group.name);
  if (known == naming_.end() || roster.groups().size() != deployment_.groups.size())
    return NetworkEstimate::groups_naming(roster, group);
  std::vector<const Group*> found;
  for (const std::size_t position : known->second) found.push_back(&roster.groups()[position]);
  return found;
}

AgentsEstimate PlatformEstimate::of(AgentRange agents) const {
  AgentsEstimate costs = of_groups(agents);
  if (agents.count != 1 || index(agents.first) >= placed_.size()) return costs;

  // A single agent has its own host and link, and not the extremes of its group.
  const std::scoped_lock lock(mutex_);
  const GroupSpan span = span_of(agents);
  const std::uint32_t host = placed_[index(agents.first)];
  AgentsEstimate own;
  add_costs(deployment_.groups[span.first], host, own);
  costs.speed = own.speed;
  costs.host_cores = own.host_cores;
  costs.handling = own.handling;
  costs.handling_per_mb = own.handling_per_mb;
  costs.sign = own.sign;
  costs.verify = own.verify;

  const Bandwidth limit = summary(span).limit;
  costs.bandwidth = narrower(bandwidth_at(access_rate(host)), limit);
  costs.download = own.download == Bandwidth{0} ? own.download : narrower(own.download, limit);
  if (costs.download == costs.bandwidth) costs.download = {0};
  return costs;
}

AgentsEstimate PlatformEstimate::of_groups(AgentRange agents) const {
  const std::scoped_lock lock(mutex_);
  AgentsEstimate costs = summary(span_of(agents)).costs;
  costs.count = agents.count;
  return costs;
}

PathEstimate PlatformEstimate::between(AgentRange senders, AgentRange receivers) const {
  PathEstimate path{.senders = of_groups(senders), .receivers = of_groups(receivers)};
  const std::scoped_lock lock(mutex_);
  const Delays& out = delays(span_of(senders), span_of(receivers));
  const Delays& back = delays(span_of(receivers), span_of(senders));

  const NetworkSection& network = deployment_.network;
  const double factor = network.model == NetworkModel::flow && network.fluid == FluidModel::LV08 ? kLv08Latency : 1;
  path.worst = scaled_by(std::max(out.worst, back.worst), factor);
  if (out.pairs > 0) path.typical = capped_duration(out.total_ns / out.pairs * factor);
  if (const Geography* world = deployment_.roster.geography()) {
    path.worst += world->longest_propagation;
    path.typical += world->longest_propagation / 2;
  }

  path.bandwidth = least_known(bandwidth_at(slower(out.slowest, back.slowest)),
                               least_known(path.senders.bandwidth, path.receivers.bandwidth));
  path.header_bytes = network.header.bytes;
  if (network.tcp()) {
    path.initial_window = network.initial_window;
    path.window_bytes = largest_tcp_window(network);
    path.connection = rate_of_window(path.window_bytes, path.worst);
  }
  path.segment_loss = {.lasting = out.segment_loss, .peak = out.segment_loss};
  path.shared = out.shared;
  path.shared_back = back.shared;
  return path;
}

OfferSchedule PlatformEstimate::offers(AgentId id) const {
  return workloads_->schedule(span_of({id, 1}).first, id);
}

const OfferedLoad* PlatformEstimate::load(AgentId id) const {
  return workloads_->of(span_of({id, 1}).first);
}

ClockBounds PlatformEstimate::clock_bounds(AgentId id) const {
  const auto& clock = deployment_.groups[span_of({id, 1}).first].clock;
  return clock ? ClockBounds{clock->offset, clock->drift.ppm} : ClockBounds{};
}

Duration PlatformEstimate::latency(AgentId from, AgentId to) const {
  const std::uint32_t source = placed_[index(from)], target = placed_[index(to)];
  if (source == target) return loopback_latency(source);
  if (!routes_.on_demand()) return routes_.latency(source, target);

  const std::scoped_lock lock(mutex_);
  const std::optional<SampledRoute> route = sample_(source, target);
  if (!route) return kLongestDuration;
  return routes_.access[source].up_latency + route->whole.latency + routes_.access[target].down_latency;
}

Duration PlatformEstimate::loopback_latency(std::uint32_t host) const {
  const auto declared = declared_loopbacks_.find(host);
  return declared == declared_loopbacks_.end() ? deployment_.network.loopback : declared->second.latency;
}

PlatformEstimate::GroupSpan PlatformEstimate::span_of(AgentRange agents) const {
  if (agents.count == 0) return {0, 0};

  const std::vector<Group>& groups = deployment_.roster.groups();
  const std::uint64_t begin = index(agents.first), end = begin + agents.count;
  const auto first = std::partition_point(groups.begin(), groups.end(), [&](const Group& group) {
    return index(group.agents.first) + group.agents.count <= begin;
  });
  const auto last =
      std::partition_point(first, groups.end(), [&](const Group& group) { return index(group.agents.first) < end; });
  return {static_cast<std::size_t>(first - groups.begin()), static_cast<std::size_t>(last - groups.begin())};
}

/// Requires a span that is not empty.
AgentRange PlatformEstimate::agents_of(GroupSpan span) const {
  const AgentRange first = deployment_.roster.groups()[span.first].agents;
  const AgentRange last = deployment_.roster.groups()[span.second - 1].agents;
  return {first.first, index(last.first) + last.count - index(first.first)};
}

/// Each fault counts by the share of the pairs that it covers, and a graph's edges as seen from the first sender.
/// Loss that a quorum can avoid does not count, so that it does not limit the throughput of the other links.
double PlatformEstimate::segment_loss(AgentRange senders, AgentRange receivers) const {
  double arrives = 1 - mean_edge_loss(deployment_.platform, placed_[index(senders.first)],
                                      std::span(placed_).subspan(index(receivers.first), receivers.count));
  std::vector<ScopedLoss> partial;  // the faults that cover only some pairs
  for (const auto& [fault, rate, scope] : losses_) {
    const PairsByLoss pairs =
        fault->directions.empty() ? PairsByLoss{{rate, 1}} : pairs_by_loss({{&scope, rate}}, senders, receivers);
    if (!pairs.contains(rate)) continue;
    if (pairs.size() == 1)
      arrives *= 1 - rate;
    else
      partial.emplace_back(&scope, rate);
  }

  if (!partial.empty()) arrives *= 1 - unavoidable_loss(partial, senders, receivers);
  return 1 - arrives;
}

const PlatformEstimate::Summary& PlatformEstimate::summary(GroupSpan span) const {
  const auto [known, fresh] = summaries_.try_emplace(span);
  Summary& made = known->second;
  if (!fresh) return made;

  std::map<std::uint32_t, ZoneShare> zones;
  Bandwidth limit{0};
  for (std::size_t position = span.first; position < span.second; position++) {
    const GroupSection& group = deployment_.groups[position];
    const Group& members = deployment_.roster.groups()[position];
    add_workload(position, made.costs);
    limit = narrower(limit, access_limits_.unavoidable(members).value_or(Bandwidth{0}));
    limit = narrower(limit, sharing_.left_by_shards(members.agents));
    if (group.disk)  // a replica stores the payloads of other groups
      made.costs.sync = std::max(made.costs.sync, group.disk->slow_sync_time(workloads_->largest_payload_bytes()));

    for (const AgentId id : members.agents) {
      const std::uint32_t host = placed_[index(id)];
      add_costs(group, host, made.costs);
      if (declared_loopbacks_.contains(host)) made.looped_hosts.insert(host);
      const std::uint32_t zone = routes_.zone[host];
      ZoneShare& share = zones.try_emplace(zone, ZoneShare{.zone = zone, .host = host}).first->second;
      const Access& access = routes_.access[host];
      share.one_host = share.one_host && share.host == host;
      share.agents++;
      share.worst_up = std::max(share.worst_up, access.up_latency);
      share.worst_down = std::max(share.worst_down, access.down_latency);
      share.total_up_ns += static_cast<double>(access.up_latency.count());
      share.total_down_ns += static_cast<double>(access.down_latency.count());
    }
  }

  made.limit = limit;
  made.costs.bandwidth = narrower(made.costs.bandwidth, limit);
  if (made.costs.download != Bandwidth{0}) made.costs.download = narrower(made.costs.download, limit);
  if (made.costs.download == made.costs.bandwidth) made.costs.download = {0};
  const std::size_t stride = routes_.on_demand() ? zones.size() / kSampledHostsMax + 1 : 1;
  std::size_t position = 0;
  for (const auto& [zone, share] : zones) {
    if (position++ % stride != 0) continue;
    made.zones.push_back(share);
    if (routes_.on_demand())
      made.costs.bandwidth = least_known(made.costs.bandwidth, bandwidth_at(access_rate(share.host)));
  }
  return made;
}

void PlatformEstimate::add_workload(std::size_t position, AgentsEstimate& costs) const {
  const GroupWorkload* workload = workloads_->of(position);
  if (!workload) return;

  const GroupSection& group = deployment_.groups[position];
  const Duration every = workload->peak_interval();
  costs.payload_bytes = std::max(costs.payload_bytes, workload->largest_payload_bytes());
  costs.every = costs.requests == 0 ? every : std::min(costs.every, every);
  costs.requests += group.workload->requests * group.count;
}

void PlatformEstimate::add_costs(const GroupSection& group, std::uint32_t host, AgentsEstimate& costs) const {
  const Host& machine = hosts_[host];
  double slowdown = 1;
  if (deployment_.processors == ProcessorSharing::shared)
    slowdown = kReferenceSpeed / machine.speed * std::max(1.0, static_cast<double>(agents_on_[host]) / machine.cores);
  costs.handling = std::max(costs.handling, scaled_by(group.handling, slowdown));
  costs.handling_per_mb = std::max(costs.handling_per_mb, scaled_by(group.handling_per_mb, slowdown));
  costs.sign = std::max(costs.sign, scaled_by(deployment_.crypto.sign, slowdown));
  costs.verify = std::max(costs.verify, scaled_by(deployment_.crypto.verify, slowdown));
  costs.speed = least_known(costs.speed, ComputeSpeed{static_cast<std::uint64_t>(machine.speed)});
  costs.host_cores = std::max(costs.host_cores, machine.cores);
  costs.own_cores = std::max(costs.own_cores, machine.cores / agents_on_[host]);

  if (routes_.on_demand()) return;
  costs.bandwidth = least_known(costs.bandwidth, bandwidth_at(access_rate(host)));
  // In a platform file, the slower direction of a link counts for both.
  if (!std::holds_alternative<PlatformFile>(deployment_.platform))
    costs.download = least_known(costs.download, bandwidth_at(routes_.access[host].down));
}

SerialisationRate PlatformEstimate::access_rate(std::uint32_t host) const {
  if (!routes_.on_demand()) return slower(routes_.fastest_up(host), routes_.fastest_down(host));
  // The table changes during the run, so it is not used. The first link of a route to some other agent replaces it.
  const std::size_t stride = placed_.size() / kSampledHostsMax + 1;
  for (std::size_t i = 0; i < placed_.size(); i += stride) {
    const std::optional<SampledRoute> route = placed_[i] == host ? std::nullopt : sample_(host, placed_[i]);
    if (route) return route->first_link;
  }
  return SerialisationRate::instant();
}

/// With a table, the result is the part between the access links; otherwise it is the whole route.
std::optional<RouteTable::Core> PlatformEstimate::route_between(const ZoneShare& from, const ZoneShare& to) const {
  if (!routes_.on_demand()) return routes_.between_zones(from.zone, to.zone);
  const std::optional<SampledRoute> route = sample_(from.host, to.host);
  return route ? std::optional(route->whole) : std::nullopt;
}

const PlatformEstimate::Delays& PlatformEstimate::delays(GroupSpan from, GroupSpan to) const {
  const auto [known, fresh] = delays_.try_emplace({from, to});
  Delays& made = known->second;
  if (!fresh) return made;

  for (const ZoneShare& a : summary(from).zones) {
    for (const ZoneShare& b : summary(to).zones) {
      const auto senders = static_cast<double>(a.agents), receivers = static_cast<double>(b.agents);
      if (a.one_host && b.one_host && a.host == b.host) {
        if (agents_on_[a.host] == 1) continue;  // an agent and itself
        made.worst = std::max(made.worst, loopback_latency(a.host));
        made.total_ns += senders * receivers * static_cast<double>(loopback_latency(a.host).count());
        made.pairs += senders * receivers;
      } else if (const std::optional<RouteTable::Core> core = route_between(a, b)) {
        made.worst = std::max(made.worst, a.worst_up + core->latency + b.worst_down);
        made.total_ns += a.total_up_ns * receivers + b.total_down_ns * senders +
                         senders * receivers * static_cast<double>(core->latency.count());
        made.pairs += senders * receivers;
        made.slowest = slower(made.slowest, core->rate);
      }
    }
  }

  for (const std::uint32_t host : summary(from).looped_hosts) {
    if (!summary(to).looped_hosts.contains(host)) continue;
    made.worst = std::max(made.worst, loopback_latency(host));
    made.slowest = slower(made.slowest, declared_loopbacks_.at(host).rate);
  }

  if (made.pairs == 0) return made;
  made.shared = sharing_.between(agents_of(from), agents_of(to));
  if (deployment_.network.tcp()) made.segment_loss = segment_loss(agents_of(from), agents_of(to));
  return made;
}

}  // namespace conclave

#include "simulator/engine/tcp/tcp_network.hpp"

#include <algorithm>

#include "core/faults/fault_traits.hpp"
#include "simulator/engine/agents/agent_process.hpp"
#include "simulator/engine/queues/link_paths.hpp"

namespace conclave {

namespace {

/// True if the behaviour may reset its agent's connections. One in Python need not declare that it restarts its agent.
bool may_reset_connections(const Scenario& scenario, const BehaviourFault& fault) {
  const BenignFault kind = benign_fault(fault.behaviour.name);
  const bool unknown = kind == BenignFault::undeclared && !scenario.python.empty();
  return kind == BenignFault::restart || unknown || controls_disk(fault.behaviour);
}

/// An outage of a link can lose a copy in its receiver's queue, however early it was sent, and only a connection could
/// send it again. The queue of a host that goes down is lost for good.
bool may_have_direct_path(const Simulation& simulation) {
  return simulation.network.has_fixed_links(simulation.topology) && !simulation.network.link_faults.counts() &&
         !simulation.network.priorities && simulation.scenario.network.queue == QueueDiscipline::fifo;
}

/// Returns the value of TcpPath::pace. `slowest` is the rate of the slowest link between the two zones.
SerialisationRate pace_of(const RouteTable& routes, std::uint32_t from_host, std::span<const std::uint32_t> trunks,
                          SerialisationRate slowest) {
  SerialisationRate queued = routes.has_access_link(from_host) ? routes.access[from_host].up : SerialisationRate();
  if (slower(queued, slowest) == queued) return SerialisationRate::instant();

  for (const std::uint32_t trunk : trunks) queued = slower(queued, routes.trunks[trunk].rate);
  return slower(queued, slowest) == queued ? SerialisationRate::instant() : slowest;
}

}  // namespace

TcpNetwork::TcpNetwork(Simulation& simulation)
    : simulation_(simulation),
      core_(simulation),
      allows_direct_(may_have_direct_path(simulation)),
      mirrors_sockets_(simulation.network.link_faults.any() || simulation.topology.outages.any()),
      horizons_(simulation.scenario.roster.size()),
      tenants_(simulation.topology.routes.access.size()) {
  const RouteTable& routes = simulation.topology.routes;
  endpoints_.reserve(simulation.topology.destinations.size());

  Duration up{}, down{}, between{};
  for (const Destination& each : simulation.topology.destinations) {
    endpoints_.emplace_back(simulation.scenario.network.queue, simulation.network.priorities != nullptr);
    tenants_[each.host]++;
    equal_downlinks_ = equal_downlinks_ && routes.has_access_link(each.host) &&
                       each.down == simulation.topology.destinations.front().down;
    up = std::max(up, routes.access[each.host].up_latency);
    down = std::max(down, each.down_latency);
  }

  for (const RouteTable::Core& each : routes.core) between = std::max(between, each.latency);
  longest_round_trip_ = 2 * (up + between + down);
}

void TcpNetwork::find_horizons() {
  for (const BehaviourFault& fault : simulation_.scenario.faults) {
    if (!may_reset_connections(simulation_.scenario, fault)) continue;
    for (const AgentId id : fault.agents) {
      horizons_.lower(id, kStartOfRun);
      endpoint(id).may_lose_unsent = true;
    }
  }

  for (const Agent& each : simulation_.agents) {
    horizons_.lower(each.id, simulation_.network.link_faults.first_cut(each.id));
    if (each.process && each.process->may_lose_unsent()) endpoint(each.id).may_lose_unsent = true;

    // A process that restarts with its host resets the connections of all peers that have ever reached it.
    const OutageList& outages = simulation_.topology.outages.of_host(each.host);
    const bool may_restart = each.process || each.disk_layer != 0;
    if (!outages.empty()) horizons_.lower(each.id, may_restart ? kStartOfRun : outages.front().from);
  }
}

bool TcpNetwork::uniform_from(const Agent& from) const {
  const RouteTable& routes = simulation_.topology.routes;
  return equal_downlinks_ && routes.trunks.empty() && !routes.narrow(from.host) && tenants_[from.host] == 1;
}

TcpPath TcpNetwork::path(const Agent& from, AgentId to) {
  const RouteTable& routes = simulation_.topology.routes;
  const Destination& there = simulation_.topology.destinations[index(to)];
  if (there.host == from.host) {
    const Loopback loopback = simulation_.network.loopbacks.between(from.id, to, from.host);
    return {.latency = loopback.latency, .back = loopback.latency, .pace = loopback.rate, .local = true};
  }

  simulation_.topology.look_up_if_new(from.host, there.host);
  simulation_.topology.look_up_if_new(there.host, from.host);
  return {routes.latency(from.host, there.host), routes.latency(there.host, from.host),
          core_.hops(from.host, there.host),
          pace_of(routes, from.host, trunks_between(simulation_.topology, from.id, to),
                  routes.between(from.host, there.host).rate)};
}

void TcpNetwork::note_crossed(const Burst& burst, TcpScheduler& scheduler) {
  if (burst.connection == Burst::kBypassing)
    note_crossed(Crossed{burst.from, burst.to, burst.range.first, burst.number, burst.head}, scheduler);
  if (!burst.is_long()) return;

  const Topology& topology = simulation_.topology;
  const Destination& there = topology.destinations[index(burst.to)];
  const Duration latency = topology.routes.latency(topology.destinations[index(burst.from)].host, there.host);
  endpoint(burst.from).long_bursts.leave(burst.tail + there.down.of(burst.first_segment_bytes()) - latency);
}

void TcpNetwork::note_crossed(const Crossed& copy, TcpScheduler& scheduler) {
  const std::vector<Destination>& places = simulation_.topology.destinations;
  const Time at =
      copy.arrives + simulation_.topology.routes.latency(places[index(copy.to)].host, places[index(copy.from)].host);
  TcpEndpoint& sender = endpoint(copy.from);
  sender.crossing.set_acknowledged(copy.from, copy.message, copy.to, at);
  if (auto adopted = sender.adopted_early.extract({copy.message, copy.to}))
    scheduler.post(tcp_entry(TcpEvent::acknowledgement, at, copy.from, index(copy.to), copy.burst),
                   std::move(adopted.mapped()));
}

void TcpNetwork::note_emptied(AgentId id, Time at) {
  const std::scoped_lock lock(mutex_);
  endpoint(id).emptied.emplace(endpoint(id).bursts, at);
}

bool TcpNetwork::was_emptied(const Burst& burst, Time now) {
  if (!endpoint(burst.from).may_lose_unsent) return false;
  const std::scoped_lock lock(mutex_);
  const auto& emptied = endpoint(burst.from).emptied;
  const auto crash = emptied.lower_bound(burst.number);
  return crash != emptied.end() && burst.left > crash->second &&
         now - crash->second >= simulation_.topology.routes.remote_lookahead;
}

std::uint64_t TcpNetwork::connections() const {
  std::uint64_t count = 0;
  for (const TcpEndpoint& each : endpoints_) count += each.sockets.size();
  return count;
}

void TcpNetwork::conclude(TcpMetrics& metrics) const {
  metrics.core_wait_us += core_.streams_waited_us();
  for (const TcpEndpoint& endpoint : endpoints_) {
    endpoint.sockets.each([&](AgentId, const TcpSocket& socket) {
      metrics.queued += socket.connection.queued_messages();
      metrics.stalled += socket.connection.deadline() != kNever ? 1 : 0;
    });
    for (const auto& [connection, reassembly] : endpoint.reassemblies) metrics.queued += reassembly.waiting_messages();
  }
}

void TcpNetwork::note_fate(const CopyId& id, AgentId to, const Fate& fate) {
  const std::scoped_lock lock(mutex_);
  fates_[{id.from, id.number, id.copy, to}] = fate;
}

Fate TcpNetwork::take_fate(const CopyId& id, AgentId to) {
  const std::scoped_lock lock(mutex_);
  const auto noted = fates_.extract({id.from, id.number, id.copy, to});
  return noted ? noted.mapped() : Fate();
}

}  // namespace conclave

#include "simulator/engine/setup/build.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <numeric>
#include <simgrid/s4u.hpp>

#include "core/diagnostics.hpp"
#include "core/estimates/layer_holds.hpp"
#include "core/estimates/relay_estimate.hpp"
#include "core/estimates/remembering_estimate.hpp"
#include "core/groups/executor_layer.hpp"
#include "core/groups/own_layer.hpp"
#include "core/groups/stack.hpp"
#include "core/host/disk_timers.hpp"
#include "core/messages/rule_stack.hpp"
#include "core/verifying_absorber.hpp"
#include "simulator/engine/agents/agent_behaviours.hpp"
#include "simulator/engine/agents/agent_clocks.hpp"
#include "simulator/engine/agents/agent_reconnections.hpp"
#include "simulator/engine/platform/crossed_links.hpp"
#include "simulator/engine/platform/declared_links.hpp"
#include "simulator/engine/platform/group_links.hpp"
#include "simulator/engine/platform/placement.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/engine/platform/route_table.hpp"
#include "simulator/engine/queues/link_paths.hpp"
#include "simulator/engine/queues/message_priorities.hpp"
#include "simulator/engine/queues/queued_transport.hpp"
#include "simulator/engine/setup/derived_options.hpp"
#include "simulator/engine/setup/platform_estimate.hpp"
#include "simulator/engine/steps/stack_elements.hpp"
#include "simulator/engine/tcp/tcp_network.hpp"

namespace conclave {

namespace {

namespace sg = simgrid::s4u;

Outage outage_of(const OutageSection& section) {
  return {Time(section.at), section.until ? Time(*section.until) : kNever};
}

/// The outages as the scenario has them, by name; unknown names are errors.
void schedule_hosts(const std::vector<OutageSection>& outages, const std::vector<std::string>& names,
                    OutageSchedule& schedule) {
  for (const OutageSection& section : outages) {
    if (!section.host) continue;
    for (const std::uint32_t host : hosts_called(*section.host, names, "outages"))
      schedule.hosts[host].push_back(outage_of(section));
  }
  for (auto& [host, list] : schedule.hosts) list = tidy(std::move(list));
}

void schedule_links(const std::vector<OutageSection>& outages, OutageSchedule& schedule,
                    std::map<std::string, LinkUse>& uses) {
  for (const OutageSection& section : outages) {
    if (!section.link) continue;
    const std::string& name = *section.link;
    if (!sg::Link::by_name_or_null(name) && !sg::Link::by_name_or_null(name + "_UP")) {
      std::vector<std::string> names;
      for (const sg::Link* link : sg::Engine::get_instance()->get_all_links()) {
        std::string full = link->get_name();
        if (full.ends_with("_DOWN")) continue;
        if (full.ends_with("_UP")) full.resize(full.size() - 3);
        names.push_back(std::move(full));
      }
      std::sort(names.begin(), names.end());
      throw PlatformError(
          fmt::format("outages: no link of the platform is called `{}`; {}", name, suggestion(name, names)));
    }
    schedule.links[name].push_back(outage_of(section));
    uses.try_emplace(name);
  }
  for (auto& [link, list] : schedule.links) list = tidy(std::move(list));
}

void spread_link_outages(const std::map<std::string, LinkUse>& uses, OutageSchedule& schedule) {
  for (const auto& [link, use] : uses) {
    const auto found = schedule.links.find(link);
    if (found == schedule.links.end()) continue;  // it is known for its rates
    const OutageList& outages = found->second;
    const auto append = [&](OutageList& list) { list.insert(list.end(), outages.begin(), outages.end()); };
    for (const std::uint32_t host : use.up) append(schedule.uplinks[host]);
    for (const std::uint32_t host : use.down) append(schedule.downlinks[host]);
    for (const auto& pair : use.zone_pairs) append(schedule.core_links[pair]);
  }
  for (auto& [host, outages] : schedule.uplinks) outages = tidy(std::move(outages));
  for (auto& [host, outages] : schedule.downlinks) outages = tidy(std::move(outages));
  for (auto& [pair, outages] : schedule.core_links) outages = tidy(std::move(outages));
}

SlowTimes slow_times_of(const Profiles& profiles, const std::map<std::string, LinkUse>& uses) {
  SlowTimes times;
  for (const auto& [link, rates] : profiles.rates) {
    const double most = std::max_element(rates.begin(), rates.end(), [](const auto& a, const auto& b) {
                          return a.value < b.value;
                        })->value;
    std::vector<BandwidthCut> slow;
    for (std::size_t i = 0; i < rates.size(); i++) {
      if (rates[i].value == most) continue;
      const SerialisationRate rate(std::max(rates[i].value * 8, kBandwidthMin));
      slow.push_back({rates[i].from, i + 1 < rates.size() ? rates[i + 1].from : kNever, rate});
    }

    const LinkUse& use = uses.at(link);
    for (const std::uint32_t host : use.up)
      std::ranges::copy(slow, std::back_inserter(times[{host, AccessDirection::up}]));
    for (const std::uint32_t host : use.down)
      std::ranges::copy(slow, std::back_inserter(times[{host, AccessDirection::down}]));
  }
  return times;
}

void refuse_wireless(const RouteTable& routes, NetworkModel model) {
  const std::string& link = routes.wireless;
  if (link.empty() || model == NetworkModel::flow) return;
  throw PlatformError(fmt::format(
      "link `{}` is a Wi-Fi link whose speed only SimGrid knows: with `network: {{ model: flow }}` it carries what "
      "agents write to each other",
      link));
}

/// For a table on demand: reads a route without adding it.
PlatformEstimate::RouteSampler route_sampler(Topology& topology, const std::vector<sg::Host*>& hosts) {
  return [hosts, &changing = topology.changing_links](std::uint32_t from, std::uint32_t to) {
    return sample_route(*hosts[from], *hosts[to], changing);
  };
}

RouteLookups route_lookups(Topology& topology, NetworkModel model, const std::vector<sg::Host*>& hosts,
                           const std::map<std::string, LinkUse>& known) {
  // A route comes with what becomes of its links.
  const auto add = [&topology, model, hosts, known](std::uint32_t from, std::uint32_t to) -> const Topology& {
    std::map<std::string, LinkUse> uses = known;
    look_up_route(topology.routes, hosts, from, to, topology.changing_links, uses);
    refuse_wireless(topology.routes, model);
    topology.one_links = topology.one_links || topology.routes.one_link[from] || topology.routes.one_link[to];
    spread_link_outages(uses, topology.outages);
    topology.changing_links.carry(uses);
    return topology;
  };

  const auto whole = [sample = route_sampler(topology, hosts)](std::uint32_t from, std::uint32_t to) {
    return sample(from, to).value_or(SampledRoute{}).whole;
  };
  return {.add = add,
          .rate = [whole](std::uint32_t from, std::uint32_t to) { return whole(from, to).rate; },
          .latency = [whole](std::uint32_t from, std::uint32_t to) { return whole(from, to).latency; }};
}

/// What becomes of messages on their way, by the scenario's faults and by the times when access links are slow.
void judge_links(const std::vector<std::string>& hosts, const std::vector<std::uint32_t>& placed,
                 Simulation& simulation) {
  simulation.network.link_faults = LinkFaults(simulation.scenario, hosts, placed);
  simulation.network.mobility = make_mobility(simulation.scenario);
  simulation.network.priorities = make_message_priorities(simulation.scenario);
  for (std::uint32_t i = 0; !simulation.topology.slow_times.empty() && i < placed.size(); i++)
    for (const AccessDirection direction : {AccessDirection::up, AccessDirection::down})
      if (const auto own = simulation.topology.slow_times.find({placed[i], direction});
          own != simulation.topology.slow_times.end())
        simulation.network.link_faults.cut(AgentId{i}, direction, own->second, simulation.scenario.roster.size());
}

/// What lies behind access links may be slower at times than they are: then messages queue there.
void take_in_changes(const std::map<std::string, LinkUse>& uses, Topology& topology) {
  topology.changing_links.carry(uses);
  std::vector<SerialisationRate>& slowest = topology.routes.slowest_core;
  for (std::uint32_t zone = 0; zone < slowest.size(); zone++)
    slowest[zone] = slower(slowest[zone], topology.changing_links.slowest_from(zone));
}

/// Whether anything on the way to a receiver can be slower than the receiver's own link.
bool can_trickle(const Simulation& simulation, const std::vector<std::uint32_t>& placed) {
  const RouteTable& routes = simulation.topology.routes;
  if (routes.on_demand() || simulation.network.link_faults.cuts() || simulation.topology.changing_links.any())
    return true;
  SerialisationRate slowest_way = SerialisationRate::instant();
  for (const RouteTable::Core& core : routes.core) slowest_way = slower(slowest_way, core.rate);
  for (const std::uint32_t host : placed) slowest_way = slower(slowest_way, routes.access[host].up);
  return std::any_of(placed.begin(), placed.end(), [&](std::uint32_t host) {
    const SerialisationRate& own = routes.access[host].down;
    return slower(own, slowest_way) != own;
  });
}

/// True if a slower receiver could let a message overtake an earlier one. Requires the destinations.
bool can_overtake(const Simulation& simulation) {
  const NetworkSection& network = simulation.scenario.network;
  if (network.tcp() || network.model == NetworkModel::flow) return false;

  SerialisationRate slowest = SerialisationRate::instant();
  for (const Destination& each : simulation.topology.destinations) slowest = slower(slowest, each.down);
  return std::ranges::any_of(simulation.topology.destinations, [&](const Destination& each) {
    const SerialisationRate& up = simulation.topology.routes.access[each.host].up;
    return slower(up, slowest) != up;
  });
}

ZoneRegularity regularity_of(const Platform& platform) {
  const auto* file = std::get_if<PlatformFile>(&platform);
  if (!file) return ZoneRegularity::known;
  return file->graph ? ZoneRegularity::none : ZoneRegularity::unknown;
}

bool uses_host(const GroupSection& group) {
  const ComponentInfo* info = find_component(ProtocolKind::kName, group.protocol.name);
  return info && info->uses_host;
}

/// What agents of the group want to know of their hosts: an option `speed` or `machine` of their protocol that may be
/// left out, and is. Empty if there is none.
std::string_view asks_of_host(const GroupSection& group) {
  const ComponentInfo* info = find_component(ProtocolKind::kName, group.protocol.name);
  if (!info || !info->uses_host) return {};
  const std::vector<std::string> names = info->params->names();
  for (const std::string_view option : {"speed", "machine"}) {
    const Value* given = group.protocol.options.find(option);
    const bool left_out = !given || given->kind == Value::Kind::null;
    if (left_out && std::find(names.begin(), names.end(), option) != names.end()) return option;
  }
  return {};
}

/// By zone: its site. Zones closer to each other than this are of one, as are those between which others lie.
std::vector<std::uint32_t> sites_of(const RouteTable& routes) {
  constexpr Duration kFar = std::chrono::milliseconds(5);
  std::vector<std::uint32_t> sites(routes.zones);
  if (routes.on_demand()) return sites;
  std::iota(sites.begin(), sites.end(), 0);
  for (std::uint32_t a = 0; a < routes.zones; a++)
    for (std::uint32_t b = a + 1; b < routes.zones; b++)
      if (sites[a] != sites[b] && routes.between_zones(a, b).latency < kFar)
        std::replace(sites.begin(), sites.end(), std::max(sites[a], sites[b]), std::min(sites[a], sites[b]));
  return sites;
}

/// The answers, by host.
class HostFacts {
 public:
  HostFacts(const Scenario& scenario, const Profiles& profiles, const std::vector<sg::Host*>& hosts,
            const std::vector<std::string>& names, const std::vector<std::uint32_t>& placed, const RouteTable& routes)
      : profiles_(profiles),
        hosts_(hosts),
        routes_(routes),
        limits_(DeploymentDescription(scenario), names, placed),
        sharing_(hosts.size()) {
    for (const GroupSection& section : scenario.groups)
      if (asks_of_host(section) == "machine" && sites_.empty()) sites_ = sites_of(routes);
    for (const GroupSection& section : scenario.groups)
      if (uses_host(section))
        for (const AgentId id : scenario.roster.find(section.name)->agents) sharing_[placed[index(id)]]++;
  }

  /// As options of a protocol.
  Value answer(std::string_view asked, AgentId id, std::uint32_t host) const {
    Value options = Value::map();
    if (asked == "speed") tell_share(host, options);
    if (asked == "machine") options.set("machine", machine(id, host));
    return options;
  }

 private:
  static Value operations(double a_second) {
    return Value::scalar(text(ComputeSpeed{std::max<std::uint64_t>(1, static_cast<std::uint64_t>(a_second))}));
  }

  /// What the host is sure to give to each agent who may compute there: the speed of one computation, and how many he
  /// can have at once at that speed if nobody has more than his share.
  void tell_share(std::uint32_t host, Value& options) const {
    const auto cores = static_cast<std::uint32_t>(hosts_[host]->get_core_count());
    const std::uint32_t sharing = std::max(1u, sharing_[host]);
    const auto lowest = profiles_.lowest_speeds.find(hosts_[host]->get_name());
    const double speed = hosts_[host]->get_speed() * (lowest == profiles_.lowest_speeds.end() ? 1 : lowest->second);
    options.set("speed", operations(speed * std::min(1.0, static_cast<double>(cores) / sharing)));
    options.set("cores", Value::scalar(std::to_string(std::max(1u, cores / sharing))));
  }

  Value machine(AgentId id, std::uint32_t host) const {
    Value machine = Value::map();
    machine.set("number", Value::scalar(std::to_string(sharing_[host] > 1 ? host + 1 : 0)));
    machine.set("cores", Value::scalar(std::to_string(hosts_[host]->get_core_count())));
    machine.set("speed", operations(hosts_[host]->get_speed()));
    const std::uint32_t zone = routes_.zone[host];
    SerialisationRate link = slower(routes_.fastest_up(host), routes_.fastest_down(host));
    if (link == SerialisationRate::instant() && zone < routes_.slowest_core.size()) link = routes_.slowest_core[zone];
    if (const std::optional<Bandwidth> limit = limits_.on(id))
      link = slower(link, SerialisationRate(static_cast<double>(limit->bits_per_second)));
    if (const Duration gigabyte = link.of(1'000'000'000); gigabyte.count() > 0) {
      const auto megabits = static_cast<std::uint64_t>(8000 / seconds(gigabyte) + 0.5);
      machine.set("bandwidth", Value::scalar(text(Bandwidth{std::max<std::uint64_t>(1, megabits) * 1'000'000})));
    }
    if (zone < sites_.size()) machine.set("site", Value::scalar(std::to_string(sites_[zone])));
    return machine;
  }

  const Profiles& profiles_;
  const std::vector<sg::Host*>& hosts_;
  const RouteTable& routes_;
  const AccessLimits limits_;
  std::vector<std::uint32_t> sites_;    ///< by zone; empty if nobody asks
  std::vector<std::uint32_t> sharing_;  ///< by host: agents who may compute there
};

/// Equal for equal answers.
std::string key_of(const Value& answer) {
  std::string key = answer.text;
  for (const Value::Entry& entry : answer.entries) key += key_of(entry.value) + ' ';
  return key;
}

ProtocolCatalog::Chosen with_answer(const ProtocolCatalog::Chosen& protocol, const Value& answer) {
  Value options = protocol.options;
  const std::vector<std::string> names = find_component(ProtocolKind::kName, protocol.name)->params->names();
  for (const Value::Entry& told : answer.entries) {
    if (std::find(names.begin(), names.end(), told.key) == names.end()) continue;
    if (const Value* said = options.find(told.key); !said || said->kind == Value::Kind::null)
      options.set(told.key, told.value);
  }
  Diagnostics none;
  return ProtocolCatalog::configure(protocol.name, options, none);
}

/// The stack of a group's agents: the protocol, its executor, then its layers from the innermost.
StackPlan plan_of(const DerivedStack& group, const ProtocolCatalog::Chosen& protocol) {
  StackPlan plan{.protocol = protocol.make, .layers = {}};
  for (auto layer = group.layers.rbegin(); layer != group.layers.rend(); ++layer)
    plan.layers.emplace_back(HonestLayer{layer->make});
  return group.execution ? with_executor(std::move(plan), *group.execution) : plan;
}

/// Adds the hidden layer that applies the scenario's `messages`, if the group needs it.
StackPlan with_rule_layer(StackPlan plan, const Scenario& scenario, const GroupSection& group) {
  if (const std::optional<std::size_t> outside = rule_layer_position(scenario.resolved, group.stack))
    plan.layers.insert(plan.layers.end() - static_cast<std::ptrdiff_t>(*outside),
                       HonestLayer{plan_rule_layer(scenario.resolved, group.stack)});
  return plan;
}

/// What senders must know of the way to each agent.
void note_destinations(const std::vector<std::uint32_t>& placed, Simulation& simulation) {
  for (const std::uint32_t host : placed) {
    const Access& access = simulation.topology.routes.access[host];
    // A route that is looked up comes whole: what its last link takes is in it.
    const SerialisationRate down = simulation.topology.routes.on_demand() ? SerialisationRate::instant() : access.down;
    simulation.topology.destinations.push_back(
        {host, simulation.topology.routes.zone[host], access.down_latency, down});
  }
  if (can_overtake(simulation)) simulation.network.pair_orders = PairOrders(placed.size());
  simulation.network.trickles = can_trickle(simulation, placed);
  simulation.topology.one_links = std::any_of(
      placed.begin(), placed.end(), [&](std::uint32_t host) { return simulation.topology.routes.one_link[host]; });
}

/// Makes the estimate of the deployment, and derives the options that follow from it. Requires the routes.
void derive_options(const std::vector<sg::Host*>& hosts, const Placement& placement, Simulation& simulation) {
  std::vector<PlatformEstimate::Host> machines;
  machines.reserve(hosts.size());
  for (const sg::Host* host : hosts)
    machines.push_back({host->get_speed(), static_cast<std::uint32_t>(host->get_core_count())});
  PlatformEstimate::RouteSampler sample;
  if (simulation.topology.routes.on_demand()) sample = route_sampler(simulation.topology, hosts);
  const auto options = std::make_shared<DerivedOptions>(simulation.scenario);
  simulation.plan.workloads = std::make_shared<const Workloads>(simulation.scenario);
  simulation.plan.estimate = std::make_shared<const PlatformEstimate>(
      DeploymentDescription(simulation.scenario), simulation.plan.workloads, simulation.topology.routes,
      simulation.network.loopbacks.declared(), std::move(machines), placement.hosts, placement.host_of_agent,
      std::move(sample), crossed_links(hosts, simulation.topology.changing_links),
      [options](std::string_view group, std::string_view component) { return options->find(group, component); });
  simulation.plan.estimate = with_relays(simulation.plan.estimate, simulation.scenario.roster);
  const auto estimate =
      std::make_shared<RememberingEstimate>(with_holds(simulation.plan.estimate, simulation.scenario.roster));

  options->derive(*estimate);
  estimate->forget();
  simulation.plan.estimate = estimate;
  simulation.plan.options = options;
}

void add_agents(const HostFacts& facts, const std::vector<std::string>& hosts, const std::vector<std::uint32_t>& placed,
                Simulation& simulation) {
  const Scenario& scenario = simulation.scenario;
  simulation.agents.keys = std::make_unique<KeyRing>(scenario.crypto.signatures, scenario.seed, scenario.roster.size());
  const AgentBehaviours behaviours(simulation);
  const AgentClocks clocks(simulation);
  const AgentReconnections reconnections(simulation, hosts, placed);

  const Stream draws = Stream(scenario.seed, "agent");
  const CryptoCost cost{scenario.crypto.sign, scenario.crypto.verify};
  simulation.agents.reserve(scenario.roster.size());
  simulation.meters.long_queues = LongQueues(scenario.roster.size());
  for (const GroupSection& section : scenario.groups) {
    const Group& group = *scenario.roster.find(section.name);
    const auto position = static_cast<std::uint32_t>(&section - scenario.groups.data());
    const std::string_view asked = asks_of_host(section);
    std::map<std::pair<std::uint32_t, std::string>, std::shared_ptr<const StackPlan>> plans;  // by set and answer
    for (const AgentId id : group.agents) {
      const DerivedStack& stack = simulation.plan.options->stack(position, id);
      const Value answer = facts.answer(asked, id, placed[index(id)]);
      std::shared_ptr<const StackPlan>& honest = plans[{stack.number, key_of(answer)}];
      const NetworkEstimate& estimate = stack.estimate ? *stack.estimate : *simulation.plan.estimate;
      const Deployment deployment{scenario.roster, group, id, scenario.seed, 0, estimate};
      if (!honest) {
        StackPlan own =
            asked.empty() ? plan_of(stack, stack.protocol) : plan_of(stack, with_answer(stack.protocol, answer));
        own = with_own_layer(std::move(own), stack.protocol, deployment);
        honest = std::make_shared<const StackPlan>(with_rule_layer(std::move(own), scenario, section));
      }
      const auto [with_faults, process] = behaviours.plan(deployment, position, section, honest);
      const auto plan = reconnections.plan(id, clocks.plan(id, section, with_faults));
      if (process) process->set_height(static_cast<std::uint32_t>(plan->layers.size()));
      note_stack(id, plan, simulation.agents);
      Agent& added = simulation.agents.add({.id = id,
                                            .host = placed[index(id)],
                                            .group = position,
                                            .handles_bytes = section.handling_per_mb > Duration::zero(),
                                            .peers = group.agents,
                                            .handling = section.handling,
                                            .protocol = make_stack(plan, deployment),
                                            .process = process,
                                            .random = Random(draws.child(scenario.roster.random_key(id))),
                                            .crypto = Crypto(*simulation.agents.keys, id, cost)});
      if (stack.execution) added.executor_layer = static_cast<std::uint8_t>(executor_layer_depth(*plan));
      if (stack.execution || added.handles_bytes || section.handling + cost.sign + cost.verify > Duration::zero())
        added.disk_layer = static_cast<std::uint8_t>(disk_layer_depth(*plan));
      if (process) continue;  // its votes cannot be counted ahead of a stop
      added.absorber = cost.verify == Duration::zero() ? dynamic_cast<Absorber*>(added.protocol.get())
                                                       : dynamic_cast<VerifyingAbsorber*>(added.protocol.get());
    }
  }
}

/// Flows share every link by themselves, and TCP has one queue at the agent for a half-duplex link.
SharedCards shared_cards(const NetworkSection& network, const std::vector<std::uint32_t>& placed, std::size_t hosts) {
  if (network.model == NetworkModel::flow) return {};
  SharedCards shared{std::vector<char>(hosts), !network.tcp()};
  std::vector<char> used(hosts);
  for (const std::uint32_t host : placed) shared.hosts[host] = std::exchange(used[host], true);
  return shared;
}

/// Requires the agents.
void prepare_transport(Simulation& simulation) {
  if (simulation.network.tcp) return simulation.network.tcp->find_horizons();
  if (simulation.scenario.network.model == NetworkModel::message) prepare_queues(simulation);
}

}  // namespace

std::unique_ptr<Simulation> build_simulation(const Scenario& scenario, const Profiles& profiles,
                                             const std::vector<sg::Host*>& hosts) {
  const Placement placement = placement_on(scenario, hosts);
  const std::vector<std::string>& names = placement.hosts;
  const std::vector<std::uint32_t>& placed = placement.host_of_agent;
  set_group_links(scenario, hosts, placed);
  std::vector<char> used(hosts.size(), false);
  bool shared_host = false;
  for (const std::uint32_t host : placed) {
    shared_host = shared_host || used[host];
    used[host] = true;
  }

  auto simulation = std::make_unique<Simulation>(scenario);
  Topology& topology = simulation->topology;
  std::map<std::string, LinkUse> uses;
  std::vector<OutageSection> outages = scenario.outages;
  outages.insert(outages.end(), profiles.outages.begin(), profiles.outages.end());
  schedule_hosts(outages, names, topology.outages);
  schedule_links(outages, topology.outages, uses);
  for (const auto* changes : {&profiles.rates, &profiles.latencies})
    for (const auto& [link, values] : *changes) uses.try_emplace(link);
  topology.changing_links = ChangingLinks(profiles);
  topology.routes = read_routes(hosts, used, topology.changing_links, uses, regularity_of(scenario.platform),
                                shared_cards(scenario.network, placed, hosts.size()));
  refuse_wireless(topology.routes, scenario.network.model);
  if (topology.routes.on_demand()) topology.set_lookups(route_lookups(topology, scenario.network.model, hosts, uses));
  take_in_changes(uses, topology);
  topology.slow_times = slow_times_of(profiles, uses);
  simulation->network.loopbacks = read_loopbacks(scenario, profiles, hosts, placed);
  topology.routes.loopback = simulation->network.loopbacks.least_latency();
  topology.routes.remote_lookahead = topology.routes.smallest_latency;
  if (shared_host) {
    topology.routes.smallest_latency = std::min(topology.routes.smallest_latency, topology.routes.loopback);
  }
  spread_link_outages(uses, topology.outages);
  for (const sg::Host* host : hosts) topology.core_speeds.push_back(host->get_speed());

  judge_links(names, placed, *simulation);
  if (scenario.processors == ProcessorSharing::shared) {
    for (const sg::Host* host : hosts)
      simulation->agents.processors.add_host(host->get_speed(), static_cast<std::uint32_t>(host->get_core_count()));
  }
  note_destinations(placed, *simulation);
  find_shared_queues(topology);
  if (scenario.network.tcp()) {
    simulation->network.tcp = std::make_shared<TcpNetwork>(*simulation);
    for (Duration* lookahead : {&topology.routes.smallest_latency, &topology.routes.remote_lookahead})
      *lookahead = std::min(*lookahead, simulation->network.tcp->core().lookahead());
  }
  derive_options(hosts, placement, *simulation);
  add_agents(HostFacts(scenario, profiles, hosts, names, placed, topology.routes), names, placed, *simulation);
  prepare_transport(*simulation);
  return simulation;
}

std::unique_ptr<Simulation> rebuild_simulation(const Simulation& built, const Scenario& variant,
                                               const Profiles& profiles, const std::vector<sg::Host*>& hosts) {
  std::vector<std::string> names;
  for (const sg::Host* host : hosts) names.push_back(host->get_name());
  std::vector<std::uint32_t> placed;
  for (const Agent& agent : built.agents) placed.push_back(agent.host);
  auto simulation = std::make_unique<Simulation>(variant);
  simulation->topology = built.topology;
  simulation->plan = built.plan;
  simulation->network.loopbacks = built.network.loopbacks.emptied();
  simulation->agents.processors = built.agents.processors;

  judge_links(names, placed, *simulation);
  simulation->network.pair_orders = PairOrders(built.network.pair_orders.size());
  simulation->network.trickles = built.network.trickles || simulation->network.link_faults.cuts();
  if (built.network.tcp) simulation->network.tcp = std::make_shared<TcpNetwork>(*simulation);
  add_agents(HostFacts(variant, profiles, hosts, names, placed, simulation->topology.routes), names, placed,
             *simulation);
  prepare_transport(*simulation);
  return simulation;
}

}  // namespace conclave

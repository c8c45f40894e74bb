#include "simulator/engine/network/usage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <simgrid/s4u.hpp>

#include "core/offers.hpp"
#include "simulator/engine/tcp/tcp_network.hpp"

namespace conclave {

namespace {

/// The total time that inputs have waited for the agent. Inputs that are still in its inbox count up to `until`.
Duration waited_for(const Agent& agent, Time until) {
  Duration waited = agent.stepping.waited;
  agent.inbox.each([&](const WaitingInput& input) {
    if (input.kind == WaitingInput::Kind::broadcasts) return;  // the windowed executor has counted those
    waited += std::max(until - input.since, Duration::zero());
  });
  return waited;
}

/// The part of `busy` that lies before `until`. The resource is continuously busy from `until` to `ends`.
Duration within(Duration busy, Time ends, Time until) {
  return std::max(busy - std::max(ends - until, Duration::zero()), Duration::zero());
}

__extension__ using WideNanoseconds = __int128;

Duration mean(WideNanoseconds sum, std::uint64_t count) {
  return Duration(count == 0 ? 0 : static_cast<std::int64_t>(sum / count));
}

UsageHistory::Busy together(const UsageHistory::Busy& a, const UsageHistory::Busy& b) {
  if (a.total_s == 0 || b.total_s == 0) return a.total_s == 0 ? b : a;
  return {a.total_s + b.total_s, std::max(a.last, b.last)};
}

/// The load of a link from the start of the run until it was last busy.
double load_of(const UsageHistory::Busy& busy) {
  return busy.total_s / seconds(std::max(busy.last - kStartOfRun, kOverloadTimeLeast));
}

Advisory overloaded_host_link(const HostUse& host, std::string_view did, double load, std::string_view reason) {
  const std::string who = host.agents == 1 ? fmt::format("the agent on host `{}` has", host.host)
                                           : fmt::format("the {} agents on host `{}` have", host.agents, host.host);
  return {"overloaded_host_link",
          fmt::format("{} {} {:.1f} times what its link can carry, {}: with `network: {{ model: flow }}` they share it",
                      who, did, load, reason),
          {{"host", host.host}, {"agents", host.agents}, {"load", load}}};
}

/// TCP's segments are no events, and can go on with gaps after the last one. within() would count those gaps as busy.
Time end_of_link_use(const Simulation& simulation, Time last_activity) {
  if (!simulation.network.tcp) return last_activity;
  Time last = kStartOfRun;
  for (const Agent& agent : simulation.agents) last = std::max({last, agent.uplink_free, agent.downlink.free_at()});
  return std::max(last_activity, std::min(last, simulation.ending.last_instant()));
}

/// Without TCP, a message waits only for a trunk that can be slower than its sender's link.
std::set<std::string_view> trunks_with_queues(const Simulation& simulation) {
  const RouteTable& routes = simulation.topology.routes;
  SerialisationRate fastest(kBandwidthMin);
  for (const Destination& each : simulation.topology.destinations)
    fastest = faster(fastest, routes.access[each.host].up);

  std::set<std::string_view> names;
  for (const Trunk& trunk : routes.trunks)
    if (simulation.network.tcp || simulation.topology.changing_links.changes_rate(trunk) ||
        slower(fastest, SerialisationRate(8 * trunk.bytes_per_second)) != fastest)
      names.insert(trunk.link);
  return names;
}

}  // namespace

UsageSampler::UsageSampler(Simulation& simulation, const std::vector<simgrid::s4u::Host*>& hosts)
    : simulation_(simulation), hosts_(hosts) {
  Time first = kNever;
  for (const Group& group : simulation.scenario.roster.groups()) {
    const OfferedLoad* load = offered_load(*simulation.plan.estimate, group.agents);
    if (!load) continue;
    for (const AgentId id : group.agents)
      if (const OfferSchedule offers = offer_schedule(*simulation.plan.estimate, id); offers.requests > 0)
        first = std::min(first, offers.at(1));
    last_offer_ = std::max(last_offer_, std::min(load->last_offer(), kFarFuture));
  }
  if (first != kNever) first_offer_ = first;
}

Time UsageSampler::next_sample(Time previous, Duration window) const {
  constexpr std::int64_t kSamplesPerLength = 6;
  constexpr Duration kStepLeast = std::chrono::microseconds(200);
  const auto rounded_down = [window](Time at) { return kStartOfRun + (at - kStartOfRun) / window * window; };
  for (const Time offer : {first_offer_, last_offer_})
    if (rounded_down(offer) > previous) return rounded_down(offer);
  return rounded_down(previous + std::max({window, kStepLeast, (previous - first_offer_) / kSamplesPerLength}));
}

UsageHistory::Sample UsageSampler::busy_times(Time until, Executor& executor) {
  constexpr std::size_t kEach = UsageHistory::kHostResources;
  UsageHistory::Sample sample;
  sample.others.resize(hosts_.size() * kEach);
  for (const Agent& agent : simulation_.agents) {
    const auto add = [&](std::size_t resource, Duration busy, Time ends) {
      UsageHistory::Busy& own = sample.others[agent.host * kEach + resource];
      own = {own.total_s + seconds(busy), std::max(own.last, std::min(ends, until))};
    };
    const Time received = agent.downlink.free_at();
    add(UsageHistory::kSending, within(agent.sending.busy, agent.uplink_free, until), agent.uplink_free);
    add(UsageHistory::kReceiving, within(agent.receiving.busy, received, until), received);
    add(UsageHistory::kHandling, simulation_.agents.handling_time(agent, until), agent.busy_until);
  }
  for (std::uint32_t host = 0; host < hosts_.size(); host++)
    sample.others[host * kEach + UsageHistory::kComputing] = simulation_.meters.host_meter.computing(host, until);

  if (FlowMeter& meter = simulation_.meters.flow_meter; !meter.is_unused()) {
    meter.read(until);
    sample.flows.resize(hosts_.size() * kEach);
    for (std::uint32_t host = 0; host < hosts_.size(); host++)
      for (const auto direction : {UsageHistory::kSending, UsageHistory::kReceiving})
        sample.flows[host * kEach + direction] = meter.host_use(host, direction);
  }

  add_core_links(until, executor, sample);
  return sample;
}

void UsageSampler::add_core_links(Time until, Executor& executor, UsageHistory::Sample& sample) {
  const std::size_t first = sample.others.size();
  const TrunkLoads& trunks = simulation_.network.tcp ? simulation_.network.tcp->core().loads() : executor.trunk_loads();
  for (TrunkUse& use : trunks.uses(until)) {
    const std::size_t position = position_of_link(use.link);
    links_[position] = std::move(use);
  }

  for (const FlowMeter::CoreUse& use : simulation_.meters.flow_meter.core_uses()) {
    const std::size_t position = position_of_link(use.link);
    links_[position].peak = trunks.peak_with_flows(use.link, use.busy_s);
    links_[position].can_delay = true;
    sample.flows.resize(first + links_.size());
    sample.flows[first + position] = use.busy;
  }

  for (const TrunkUse& link : links_) sample.others.push_back({link.mean * seconds(until), until});
}

void UsageSampler::add_cut_off_arrivals(Time until, UsageHistory::Sample& sample) const {
  if (simulation_.ending.last_instant() < simulation_.ending.stop_at()) return;
  for (const Agent& agent : simulation_.agents) {
    if (!agent.running) continue;
    const Duration busy = simulation_.network.cut_off_arrivals.busy_time(
        agent.id, agent.downlink, simulation_.network.downlink_rate(simulation_.topology, agent), until);
    UsageHistory::Busy& own = sample.others[agent.host * UsageHistory::kHostResources + UsageHistory::kReceiving];
    if (busy > Duration::zero()) own = {own.total_s + seconds(busy), until};
  }
}

std::size_t UsageSampler::position_of_link(const std::string& name) {
  const auto [known, is_new] = link_positions_.try_emplace(name, links_.size());
  if (is_new) links_.push_back({name});
  return known->second;
}

void UsageSampler::sample(Time now, Executor& executor) {
  history_.sample(now, busy_times(now, executor));
}

std::vector<HostUse> UsageSampler::sum_up_hosts(Time until, Metrics& metrics) const {
  std::vector<HostUse> uses(hosts_.size());
  WideNanoseconds sending = 0, receiving = 0, handling = 0;
  std::uint64_t accepted = 0;
  for (const Agent& agent : simulation_.agents) {
    HostUse& use = uses[agent.host];
    use.agents++;
    const double computed_ns = static_cast<double>(agent.computed) / simulation_.topology.core_speeds[agent.host] * 1e9;
    use.computed += Duration(std::llround(std::min(computed_ns, static_cast<double>(kLongestDuration.count()))));

    const Duration waited = waited_for(agent, until);
    const Duration incoming = agent.receiving.waited + simulation_.network.pair_orders.waited(agent.id);
    use.waited = std::min(use.waited + agent.copies_waited.total(), WaitTotal::kMost) + incoming + waited;
    use.backlogged += agent.sending.waited + incoming + waited;
    sending += agent.copies_waited.total().count();
    receiving += incoming.count();
    handling += waited.count();
    accepted += agent.copies_accepted;
  }

  metrics.waited_to_leave = mean(sending, metrics.messages_sent);
  metrics.waited_to_come_in = mean(receiving, std::max(accepted, metrics.messages_delivered));
  metrics.waited_to_be_handled = mean(handling, metrics.messages_delivered + metrics.timers_fired + metrics.requests);

  for (std::size_t i = 0; i < hosts_.size(); i++) {
    const auto cores = static_cast<std::uint32_t>(hosts_[i]->get_core_count());
    uses[i].host = hosts_[i]->get_name();
    uses[i].processors = simulation_.agents.processors.own() ? uses[i].agents : std::min(uses[i].agents, cores);
  }
  return uses;
}

void UsageSampler::warn_of_overloads(const std::vector<HostUse>& hosts, const UsageHistory::Sample& totals,
                                     Advisories& advisories) const {
  constexpr double kMuch = 1.01;  // a tolerance, because messages in flight at the end count in full
  const RouteTable& routes = simulation_.topology.routes;
  std::map<std::uint32_t, double> duplex_overloads;
  for (std::size_t i = 0; i < simulation_.network.duplex_loads.size(); i++) {
    double& worst = duplex_overloads[simulation_.agents[agent(i)].host];
    worst = std::max(worst, simulation_.network.duplex_loads[i].overload());
  }

  for (std::uint32_t host = 0; host < hosts.size(); host++) {
    const auto busy = [&](UsageHistory::HostResource direction) {
      const std::size_t resource = host * UsageHistory::kHostResources + direction;
      UsageHistory::Busy flows = totals.flows.empty() ? UsageHistory::Busy() : totals.flows[resource];
      flows.total_s = std::min(flows.total_s, seconds(flows.last));  // a fat pipe gives each flow its whole bandwidth
      return together(totals.others[resource], flows);
    };
    const UsageHistory::Busy sent = busy(UsageHistory::kSending), received = busy(UsageHistory::kReceiving);
    const double load =
        routes.one_link[host] ? load_of(together(sent, received)) : std::max(load_of(sent), load_of(received));
    std::string_view did = load_of(sent) >= load_of(received) ? "sent" : "received";
    if (routes.one_link[host]) did = "sent and received";

    const auto duplex = duplex_overloads.find(host);
    if (hosts[host].agents > 1 && load > kMuch) {
      advisories.warnings.push_back(overloaded_host_link(hosts[host], did, load, "for each has a link of its own"));
    } else if (duplex != duplex_overloads.end() && duplex->second > 0) {
      advisories.warnings.push_back(
          overloaded_host_link(hosts[host], "sent and received", duplex->second,
                               "because queued messages do not wait for incoming ones on a half-duplex link"));
    } else if (!totals.flows.empty() && routes.has_access_link(host) && load > kOverloadLeast) {
      advisories.warnings.push_back(
          overloaded_host_link(hosts[host], did, load, "because flows did not yield to all messages"));
    }
  }
}

void UsageSampler::conclude(Executor& executor, Metrics& metrics, Advisories& advisories) {
  const Time end = end_of_activity(simulation_.ending, executor);
  metrics.period = {kStartOfRun, end};
  if (end <= kStartOfRun) return;

  std::vector<HostUse> uses = sum_up_hosts(executor.last_event(), metrics);
  const Time measured_until = end_of_link_use(simulation_, end);
  UsageHistory::Sample totals = busy_times(measured_until, executor);
  warn_of_overloads(uses, totals, advisories);
  add_cut_off_arrivals(end, totals);

  const std::set<std::string_view> queueing = trunks_with_queues(simulation_);
  for (TrunkUse& link : links_) link.can_delay = link.can_delay || queueing.contains(link.link);

  history_.close(measured_until, totals, std::move(uses), std::move(links_),
                 simulation_.meters.host_meter.take_energy());
  history_.measure(metrics.period, metrics);
  metrics.usage = std::make_shared<const UsageHistory>(std::move(history_));
}

}  // namespace conclave

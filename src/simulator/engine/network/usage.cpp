#include "simulator/engine/network/usage.hpp"

#include <algorithm>
#include <cmath>
#include <simgrid/s4u.hpp>

#include "core/groups/executor_layer.hpp"
#include "core/offers.hpp"
#include "simulator/engine/agents/agent_process.hpp"
#include "simulator/engine/queues/queued_transport.hpp"
#include "simulator/engine/tcp/tcp_network.hpp"

namespace conclave {

namespace {

/// True if the agent's executor is still in a block at the end. A step that outlasts its own work waits for one.
bool is_executing_at(Agent& agent, Time end, const Agents& agents) {
  if (agent.executor_layer == 0) return false;
  if (agent.busy_until > end) return agents.last_turns[index(agent.id)].done <= end;
  if (agent.process && agent.process->state() == Process::State::down) return false;

  const PendingTimer* timer = agent.timers.find({.name = kExecutorTimer, .layer = agent.executor_layer});
  return timer && timer->deadline > end && timer->deadline != kNever;
}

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

inline UsageHistory::Busy busy_until(Duration busy, Time ends, Time until) {
  return {seconds(within(busy, ends, until)), std::min(ends, until)};
}

const AgentQueues* queues_if_any(const Network& network, const Agent& agent) {
  return network.agent_queues.empty() ? nullptr : network.agent_queues[index(agent.id)].get();
}

/// Adds the time that the bodies on a link have taken since it was last advanced.
void add_bodies(UsageHistory::Busy& busy, const FairLink& link, Time until) {
  const FairLink::Outlook ahead = link.outlook(until);
  busy = {busy.total_s + seconds(ahead.busy), std::max(busy.last, ahead.ends)};
}

/// The links of a host without a card are together busy for at most the `elapsed_s` seconds of the run.
inline void add_own_link(UsageHistory::Busy& host, UsageHistory::Busy own, double elapsed_s) {
  host = {std::min(host.total_s + own.total_s, std::max(own.total_s, elapsed_s)), std::max(host.last, own.last)};
}

/// A host's link is as busy as its card, or as the own link of an agent that a limit slows.
void add_behind_card(UsageHistory::Busy& host, UsageHistory::Busy own, CardMeter::Busy card, Time until) {
  const UsageHistory::Busy shared = busy_until(card.total, card.until, until);
  host = {std::max({host.total_s, own.total_s, shared.total_s}), std::max({host.last, own.last, shared.last})};
}

__extension__ using WideNanoseconds = __int128;

Duration mean(WideNanoseconds sum, std::uint64_t count) {
  return Duration(count == 0 ? 0 : static_cast<std::int64_t>(sum / count));
}

/// A total of waits, which can reach centuries.
Duration total_of_seconds(double total_s) {
  return Duration(std::llround(std::min(total_s, seconds(WaitTotal::kMost)) * 1e9));
}

/// Segments and bodies are no events, and can go on with gaps after the last one. within() would count those gaps as
/// busy.
Time end_of_link_use(const Simulation& simulation, Time last_activity) {
  const auto is_set = [](const auto& queues) { return queues != nullptr; };
  if (!simulation.network.tcp && std::ranges::none_of(simulation.network.agent_queues, is_set)) return last_activity;
  Time last = kStartOfRun;
  for (const Agent& agent : simulation.agents) last = std::max({last, agent.uplink_free, agent.downlink.free_at()});
  for (const std::shared_ptr<AgentQueues>& queues : simulation.network.agent_queues) {
    if (!queues) continue;
    const Time end = simulation.ending.last_instant();
    last = std::max({last, queues->outgoing.link.outlook(end).ends, queues->incoming.link.outlook(end).ends});
  }
  return std::max(last_activity, std::min(last, simulation.ending.last_instant()));
}

/// The total time that an agent's copies have waited for its own link in each direction, with those that still wait.
std::pair<Duration, Duration> own_link_waits(const Simulation& simulation, const Agent& agent) {
  const Network& network = simulation.network;
  const Time end = simulation.ending.last_instant();
  WideNanoseconds unsent = 0, unreceived = 0;
  if (const AgentQueues* queues = queues_if_any(network, agent)) {
    for (const CopyBundle& bundle : queues->outgoing.bundles.slots())
      unsent += WideNanoseconds{std::max(end - bundle.message.id.departed, Duration::zero()).count()} * bundle.copies;
    for (const IncomingPacket& packet : queues->incoming.waiting.slots())
      if (packet.body) unreceived += std::max(end - packet.unhindered, Duration::zero()).count();
  }

  const Duration outgoing = total_of_seconds(static_cast<double>(unsent) / 1e9);
  const Duration incoming = total_of_seconds(static_cast<double>(unreceived) / 1e9);
  return {std::min(agent.copies_waited.total() + outgoing, WaitTotal::kMost),
          agent.receiving.waited + network.pair_orders.waited(agent.id) + incoming};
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
  const double until_s = seconds(until);
  if (simulation_.network.shared_links) simulation_.network.shared_links->meter_bodies_until(until);
  for (const Agent& agent : simulation_.agents) {
    UsageHistory::Busy* const of_host = &sample.others[agent.host * kEach];
    UsageHistory::Busy& handling = of_host[UsageHistory::kHandling];
    handling = {handling.total_s + seconds(simulation_.agents.handling_time(agent, until)),
                std::max(handling.last, std::min(agent.busy_until, until))};

    UsageHistory::Busy sending = busy_until(agent.sending.busy, agent.uplink_free, until);
    UsageHistory::Busy receiving = busy_until(agent.receiving.busy, agent.downlink.free_at(), until);
    if (const AgentQueues* queues = queues_if_any(simulation_.network, agent)) {
      add_bodies(sending, queues->outgoing.link, until);
      add_bodies(receiving, queues->incoming.link, until);
    }

    if (simulation_.topology.routes.has_card(agent.host)) {
      const CardMeter& cards = simulation_.meters.cards;
      add_behind_card(of_host[UsageHistory::kSending], sending, cards.of(agent.host, AccessDirection::up), until);
      add_behind_card(of_host[UsageHistory::kReceiving], receiving, cards.of(agent.host, AccessDirection::down), until);
    } else {
      add_own_link(of_host[UsageHistory::kSending], sending, until_s);
      add_own_link(of_host[UsageHistory::kReceiving], receiving, until_s);
    }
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
    links_[position].peak = std::min(use.busy_s.peak(1), 1.0);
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
    const auto [outgoing, incoming] = own_link_waits(simulation_, agent);
    use.waited = std::min(use.waited + outgoing, WaitTotal::kMost) + incoming + waited;
    use.backlogged += agent.sending.waited + incoming + waited;
    sending += outgoing.count();
    receiving += incoming.count();
    handling += waited.count();
    accepted += agent.copies_accepted;
  }

  const SharedLinks* links = simulation_.network.shared_links.get();
  for (std::uint32_t host = 0; links && host < hosts_.size(); host++) {
    const Duration outgoing = total_of_seconds(links->outgoing_waited_s(host));
    const Duration incoming = total_of_seconds(links->incoming_waited_s(host));
    uses[host].waited = std::min(uses[host].waited + std::min(outgoing + incoming, WaitTotal::kMost), WaitTotal::kMost);
    uses[host].backlogged += incoming;
    sending += outgoing.count();
    receiving += incoming.count();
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

/// Says of each core link whether messages queue there, and for how long they did.
void UsageSampler::describe_queues(Time until, Metrics& metrics) {
  const RouteTable& routes = simulation_.topology.routes;
  const SharedLinks* shared = simulation_.network.shared_links.get();
  if (!shared && !simulation_.network.tcp) return;

  WideNanoseconds waited = 0;
  for (TrunkUse& link : links_) {
    const std::uint32_t trunk = routes.trunk_places.at(link.link);
    link.can_delay = !shared || routes.trunks[trunk].has_queue;
    const Duration own =
        total_of_seconds(shared ? shared->waited_s(trunk, until) : simulation_.network.tcp->core().waited_s(trunk));
    waited += own.count();
    link.waited = own;
  }
  metrics.waited_at_core_links = mean(waited, metrics.messages_sent);
}

void UsageSampler::conclude(Executor& executor, Metrics& metrics) {
  Time end = end_of_activity(simulation_.ending, executor);
  const Time last = simulation_.ending.last_instant();
  const auto is_executing = [&](Agent& agent) { return is_executing_at(agent, last, simulation_.agents); };
  if (!executor.interrupted() && std::ranges::any_of(simulation_.agents, is_executing)) end = std::max(end, last);
  if (end <= kStartOfRun) end = end_of_link_use(simulation_, end);  // Nothing but bodies has moved.
  metrics.period = {kStartOfRun, end};
  if (end <= kStartOfRun) return;

  std::vector<HostUse> uses = sum_up_hosts(executor.last_event(), metrics);
  const Time measured_until = end_of_link_use(simulation_, end);
  if (const auto& links = simulation_.network.shared_links)
    count_unfinished_bodies(simulation_, measured_until, links->crossings());
  UsageHistory::Sample totals = busy_times(measured_until, executor);
  add_cut_off_arrivals(end, totals);

  describe_queues(end, metrics);

  history_.close(measured_until, totals, std::move(uses), std::move(links_),
                 simulation_.meters.host_meter.take_energy());
  history_.measure(metrics.period, metrics);
  metrics.usage = std::make_shared<const UsageHistory>(std::move(history_));
}

}  // namespace conclave

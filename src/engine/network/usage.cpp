#include "engine/network/usage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <simgrid/s4u.hpp>

#include "core/offers.hpp"
#include "engine/tcp/tcp_network.hpp"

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

Duration mean(Duration sum, std::uint64_t count) {
  return count == 0 ? Duration::zero() : sum / static_cast<std::int64_t>(count);
}

/// The busy time of a host's link in one or both directions, and when it was last busy.
struct Load {
  Duration busy{};
  Time last{};

  void add(Duration more, Time ends, Time until) {
    busy += within(more, ends, until);
    if (more > Duration::zero()) last = std::max(last, std::min(ends, until));
  }
  /// Utilisation is measured over at least this time, because a shorter overload is harmless.
  static constexpr Duration kShortest = std::chrono::milliseconds(10);
  double share() const { return seconds(busy) / seconds(std::max(last - kStartOfRun, kShortest)); }
};

struct LinkLoad {
  Load sent;
  Load received;
};

/// Warns if the agents of one host have together exceeded its link's bandwidth. That is possible because the message
/// model gives each agent its own link.
void warn_of_shared_links(const HostUse& host, const LinkLoad& load, bool one_link, std::vector<Advisory>& warnings) {
  constexpr double kMuch = 1.01;  // a tolerance, because messages in flight at the end count in full
  const Load both{load.sent.busy + load.received.busy, std::max(load.sent.last, load.received.last)};
  const double most = one_link ? both.share() : std::max(load.sent.share(), load.received.share());
  if (host.agents == 1 || most <= kMuch) return;
  std::string_view did = load.sent.share() >= load.received.share() ? "sent" : "received";
  if (one_link) did = "sent and received";
  warnings.push_back(
      {"overloaded_host_link",
       fmt::format(
           "the {} agents on host `{}` have {} {:.1f} times what its link can carry, for each has a link of its "
           "own: with `network: {{ model: flow }}` they share it",
           host.agents, host.host, did, most),
       {{"host", host.host}, {"agents", host.agents}, {"load", most}}});
}

}  // namespace

UsageSampler::UsageSampler(Simulation& simulation, const std::vector<simgrid::s4u::Host*>& hosts)
    : simulation_(simulation), hosts_(hosts) {
  Time first = kNever;
  for (const Group& group : simulation.scenario.roster.groups()) {
    const OfferedLoad* load = offered_load(*simulation.estimate, group.agents);
    if (!load) continue;
    for (const AgentId id : group.agents)
      if (const OfferSchedule offers = offer_schedule(*simulation.estimate, id); offers.requests > 0)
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

std::vector<UsageHistory::Busy> UsageSampler::busy_times(Time until, Executor& executor) {
  constexpr std::size_t kEach = UsageHistory::kHostResources;
  const TrunkLoads& trunks = simulation_.tcp ? simulation_.tcp->core().loads() : executor.trunk_loads();
  for (TrunkUse& use : trunks.uses(until)) {
    const auto [position, first] = link_positions_.try_emplace(use.link, links_.size());
    (first ? links_.emplace_back() : links_[position->second]) = std::move(use);
  }
  std::vector<UsageHistory::Busy> all(hosts_.size() * kEach + links_.size());
  for (const Agent& agent : simulation_.agents) {
    const auto add = [&](std::size_t resource, Duration busy, Time ends, Time last) {
      UsageHistory::Busy& own = all[agent.host * kEach + resource];
      own = {own.total_s + seconds(within(busy, ends, until)), std::max(own.last, std::min(last, until))};
    };
    const Time flowed = agent.last_flow_end, received = agent.downlink.free_at();
    add(UsageHistory::kSending, agent.sending.busy, agent.uplink_free, std::max(agent.uplink_free, flowed));
    add(UsageHistory::kReceiving, agent.receiving.busy, received, std::max(received, flowed));
    add(UsageHistory::kHandling, agent.stepping.busy, agent.busy_until, agent.busy_until);
  }
  for (std::uint32_t host = 0; host < hosts_.size(); host++)
    all[host * kEach + UsageHistory::kComputing] = simulation_.host_meter.computing(host, until);
  for (std::size_t i = 0; i < links_.size(); i++)
    all[hosts_.size() * kEach + i] = {links_[i].mean * seconds(until), until};
  return all;
}

void UsageSampler::sample(Time now, Executor& executor) {
  history_.sample(now, busy_times(now, executor));
}

void UsageSampler::conclude(Executor& executor, Metrics& metrics, std::vector<Advisory>& warnings) {
  const Time until = executor.last_event(), end = end_of_activity(simulation_, executor);
  metrics.period = {kStartOfRun, end};
  if (end <= kStartOfRun) return;
  std::vector<HostUse> uses(hosts_.size());
  std::vector<LinkLoad> loads(hosts_.size());
  const NetworkSection& network = simulation_.scenario.network;
  // Only SimGrid knows when flows were active, so with flows the utilisation refers to the whole run.
  const bool flows = network.model == NetworkModel::flow || network.flow_above || metrics.transfers > 0;
  Duration sending{}, receiving{}, handling{};
  std::uint64_t messages = 0;
  for (const Agent& agent : simulation_.agents) {
    HostUse& use = uses[agent.host];
    use.agents++;
    loads[agent.host].sent.add(agent.sending.busy, agent.uplink_free, until);
    loads[agent.host].received.add(agent.receiving.busy, agent.downlink.free_at(), until);
    if (flows) loads[agent.host].sent.last = loads[agent.host].received.last = until;
    const double computed_ns = static_cast<double>(agent.computed) / simulation_.core_speeds[agent.host] * 1e9;
    use.computed += Duration(std::llround(std::min(computed_ns, static_cast<double>(kLongestDuration.count()))));
    const Duration waited = waited_for(agent, until);
    use.waited += agent.sending.waited + agent.receiving.waited + waited;
    sending += agent.sending.waited;
    receiving += agent.receiving.waited;
    handling += waited;
    messages += agent.messages;
  }
  metrics.waited_to_leave = mean(sending, messages);
  metrics.waited_to_come_in = mean(receiving, metrics.messages_delivered);
  metrics.waited_to_be_handled = mean(handling, metrics.messages_delivered + metrics.timers_fired + metrics.requests);
  for (std::size_t i = 0; i < hosts_.size(); i++) {
    uses[i].host = hosts_[i]->get_name();
    if (uses[i].agents > 0) warn_of_shared_links(uses[i], loads[i], simulation_.routes.one_link[i], warnings);
  }
  const std::vector<UsageHistory::Busy> totals = busy_times(end, executor);
  history_.close(end, totals, std::move(uses), std::move(links_), simulation_.host_meter.take_energy());
  history_.measure(metrics.period, metrics);
  metrics.usage = std::make_shared<const UsageHistory>(std::move(history_));
}

}  // namespace conclave

#include "engine/network/usage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <simgrid/s4u.hpp>

namespace conclave {

namespace {

/// What agents still have to wait for counts up to now.
Duration waited_for(const Agent& agent, Time until) {
  Duration waited = agent.stepping.waited;
  agent.inbox.each([&](const WaitingInput& input) {
    if (input.kind == WaitingInput::Kind::broadcasts) return;  // the windowed executor has counted those
    waited += std::max(until - input.since, Duration::zero());
  });
  return waited;
}

/// What it has to do after the run does not count: that is one stretch, up to this end.
Duration within(Duration busy, Time ends, Time until) {
  return std::max(busy - std::max(ends - until, Duration::zero()), Duration::zero());
}
double share(Duration busy, Time ends, Time until, double length) {
  return seconds(within(busy, ends, until)) / length;
}

Duration mean(Duration sum, std::uint64_t count) {
  return count == 0 ? Duration::zero() : sum / static_cast<std::int64_t>(count);
}

/// What a host's link has carried in one direction or both, up to when it was last busy.
struct Load {
  Duration busy{};
  Time last{};

  void add(Duration more, Time ends, Time until) {
    busy += within(more, ends, until);
    if (more > Duration::zero()) last = std::max(last, std::min(ends, until));
  }
  /// Whatever meets for less than this does nobody harm.
  static constexpr Duration kShortest = std::chrono::milliseconds(10);
  double share() const { return seconds(busy) / seconds(std::max(last - kStartOfRun, kShortest)); }
};

struct LinkLoad {
  Load sent;
  Load received;
};

/// Agents of one host have had more of its link than there is, for each has one of its own.
void warn_of_shared_links(const HostUse& host, const LinkLoad& load, bool one_link, std::vector<Advisory>& warnings) {
  constexpr double kMuch = 1.01;  // what is under way when the run ends counts as a whole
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

void note_usage(const Simulation& simulation, const std::vector<simgrid::s4u::Host*>& hosts, const TrunkLoads& trunks,
                Time until, Metrics& metrics, std::vector<Advisory>& warnings) {
  const double length = seconds(until.time_since_epoch());
  if (!(length > 0)) return;
  std::vector<HostUse> uses(hosts.size());
  std::vector<LinkLoad> loads(hosts.size());
  const NetworkSection& network = simulation.scenario.network;
  // When a flow was under way, only SimGrid knows.
  const bool flows = network.model == NetworkModel::flow || network.flow_above || metrics.transfers > 0;
  Duration sending{}, receiving{}, handling{};
  std::uint64_t messages = 0;
  for (const Agent& agent : simulation.agents) {
    HostUse& use = uses[agent.host];
    use.agents++;
    use.sending += share(agent.sending.busy, agent.uplink_free, until, length);
    use.receiving += share(agent.receiving.busy, agent.downlink.free_at(), until, length);
    loads[agent.host].sent.add(agent.sending.busy, agent.uplink_free, until);
    loads[agent.host].received.add(agent.receiving.busy, agent.downlink.free_at(), until);
    if (flows) loads[agent.host].sent.last = loads[agent.host].received.last = until;
    use.handling += share(agent.stepping.busy, agent.busy_until, until, length);
    use.computing += static_cast<double>(agent.computed) / length;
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
  for (std::size_t i = 0; i < hosts.size(); i++) {
    uses[i].host = hosts[i]->get_name();
    uses[i].computing /= hosts[i]->get_speed() * hosts[i]->get_core_count();
    if (uses[i].agents > 0) warn_of_shared_links(uses[i], loads[i], simulation.routes.one_link[i], warnings);
  }
  std::erase_if(uses, [](const HostUse& use) { return use.agents == 0; });
  metrics.hosts = busiest(std::move(uses));
  metrics.links = busiest(trunks.uses(until));
}

}  // namespace conclave

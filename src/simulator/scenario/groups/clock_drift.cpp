#include "simulator/scenario/groups/clock_drift.hpp"

#include <algorithm>
#include <set>
#include <vector>

#include "core/host/clock_options.hpp"

namespace conclave {
namespace {

struct RateFault {
  const BehaviourFault* fault;
  ClockChange change;
};

/// The smallest ratio between the rates that the faults give two agents at one time. Requires at least two agents.
double smallest_rate_ratio(const std::vector<RateFault>& faults, AgentRange agents, Time at) {
  std::vector<double> slowest(agents.count, 1), fastest(agents.count, 1);
  for (const auto& [fault, change] : faults) {
    if (!change.window.contains(at)) continue;
    const double rate = change.rate.value();
    for (const AgentId id : fault->agents) {
      if (!agents.contains(id)) continue;
      // A fault of the leader may or may not apply to this agent.
      slowest[index(id) - index(agents.first)] *= fault->leader_only ? std::min(rate, 1.0) : rate;
      fastest[index(id) - index(agents.first)] *= fault->leader_only ? std::max(rate, 1.0) : rate;
    }
  }

  const auto ratio = [&](std::size_t slow, std::size_t fast) {
    constexpr auto kMost = static_cast<double>(AgentClock::kRateMax);
    return slow == fast || fastest[fast] == 0 ? 1 : std::min(slowest[slow], kMost) / std::min(fastest[fast], kMost);
  };
  const auto slowest_agent = static_cast<std::size_t>(std::ranges::min_element(slowest) - slowest.begin());
  const auto fastest_agent = static_cast<std::size_t>(std::ranges::max_element(fastest) - fastest.begin());
  double smallest = 1;
  for (std::size_t other = 0; other < agents.count; other++)
    smallest = std::min({smallest, ratio(slowest_agent, other), ratio(other, fastest_agent)});
  return smallest;
}

}  // namespace

std::vector<SampledClock> sampled_clocks(const Scenario& scenario, std::uint64_t seed) {
  std::vector<SampledClock> clocks;
  for (const GroupSection& group : scenario.groups) {
    if (!group.clock) continue;
    for (const AgentId id : scenario.roster.find(group.name)->agents) {
      const ClockError error = group.clock->sample(seed, scenario.roster.random_key(id));
      clocks.push_back({id,
                        {error.drift_ppb / 1000, error.offset},
                        {static_cast<std::int64_t>(group.clock->drift.ppm), group.clock->offset}});
    }
  }
  return clocks;
}

double largest_clock_drift(const GroupSection& group, const Scenario& scenario) {
  const Group* members = scenario.roster.find(group.name);
  if (!members || members->agents.count < 2) return 0;

  std::vector<RateFault> faults;
  std::set<Time> changes;
  for (const BehaviourFault& fault : scenario.faults) {
    if (!is_clock_fault(fault.behaviour.name)) continue;
    faults.push_back({&fault, clock_change(fault.behaviour)});
    changes.insert({fault.behaviour.window.from, fault.behaviour.window.until});
  }

  double ratio = 1;
  for (const Time at : changes) ratio = std::min(ratio, smallest_rate_ratio(faults, members->agents, at));
  const double drift = group.clock ? static_cast<double>(group.clock->drift.ppm) / 1e6 : 0;
  return 1 - ratio * (1 - drift) / (1 + drift);
}

}  // namespace conclave

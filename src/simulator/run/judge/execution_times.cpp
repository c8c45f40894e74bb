#include "simulator/run/judge/execution_times.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "core/faults/fault_traits.hpp"
#include "core/groups/agent_options.hpp"
#include "core/groups/execution.hpp"
#include "core/groups/group_stack.hpp"
#include "core/member_plan.hpp"
#include "core/offers.hpp"
#include "observers/ledgers/served_work.hpp"

namespace conclave {

namespace {

Duration slowest_execution(const NetworkEstimate& estimate, const Group& group, std::uint64_t blocks,
                           std::uint64_t requests) {
  Duration slowest{};
  for (const Value* options : AgentOptions(estimate, group).all(kExecutionOptions))
    slowest = std::max(slowest, execution_in(options, group).value_or(ExecutionSection()).cost(blocks, requests));
  return slowest;
}

/// The requests of the group's own workload, and those of its clients.
std::uint64_t requests_for_replicas(const Group& replicas, const Roster& roster, const NetworkEstimate& estimate) {
  std::uint64_t requests = 0;
  for (const Group* clients : estimate.groups_naming(roster, replicas))
    requests += estimate.of(clients->agents).requests;
  return requests;
}

/// A protocol without the option `batch` is taken to decide one request in each slot.
std::uint64_t largest_block_of(const Group& replicas, const NetworkEstimate& estimate) {
  std::uint64_t batch = 1;
  for (const Value* options : AgentOptions(estimate, replicas).all(replicas.protocol))
    batch = std::max<std::uint64_t>(batch, option_in<std::uint32_t>(options, "batch").value_or(1));

  const bool all_propose = traits_of(ProtocolKind::kName, replicas.protocol).replica.every_replica_proposes;
  return all_propose ? batch * replicas.agents.count : batch;
}

/// The time for a block of bundles, whose transactions `batch` does not limit; zero without bundles. It has the offers
/// of one second. If the ordering waits for the executor, the backlog of an overload can join them.
Duration bundled_block_execution(const Group& replicas, const Roster& roster, const NetworkEstimate& estimate) {
  std::uint64_t usual = 0, all = 0;
  Duration offering{};
  for (const Group* clients : estimate.groups_naming(roster, replicas)) {
    const OfferedLoad* load = offered_load(estimate, clients->agents);
    if (!load || !bundles_its_work(*clients)) continue;
    const std::uint64_t offered = estimate.of(clients->agents).requests;
    usual += std::min(load->most_within(std::chrono::seconds(1)), offered);
    all += offered;
    offering = std::max(offering, load->last_offer() - estimate.offers(clients->agents.first).start);
  }
  if (all == 0) return {};

  const bool waits = execution_of(estimate, replicas).value_or(ExecutionSection()).lag.has_value();
  const Duration backlog = waits ? slowest_execution(estimate, replicas, 1, all) - offering : Duration::zero();
  return std::max(slowest_execution(estimate, replicas, 1, usual), backlog);
}

/// The last planned time within the run at which a replica may begin with an empty state; zero if there is none.
Duration last_empty_start_of(const Group& replicas, const Scenario& scenario) {
  Duration last{};
  if (replicas.plan) last = std::min(replicas.plan->due(replicas.plan->last_stage()) - kStartOfRun, scenario.stop_at);

  const auto is_replica = [&replicas](AgentId id) { return replicas.agents.contains(id); };
  for (const BehaviourFault& fault : scenario.faults) {
    const Time until = fault.behaviour.window.until;
    if (restart_state(fault.behaviour) == RestartState::lost && until < Time(scenario.stop_at) &&
        std::ranges::any_of(fault.agents, is_replica))
      last = std::max(last, until - kStartOfRun);
  }
  return last;
}

}  // namespace

Duration longest_block_execution(const Scenario& scenario, const NetworkEstimate& estimate) {
  Duration longest{};
  for (const Group& group : scenario.roster.groups()) {
    if (slowest_execution(estimate, group, 1, 1) == Duration::zero()) continue;
    const std::uint64_t requests =
        std::min(largest_block_of(group, estimate), requests_for_replicas(group, scenario.roster, estimate));
    longest = std::max({longest, slowest_execution(estimate, group, 1, requests),
                        bundled_block_execution(group, scenario.roster, estimate)});
  }
  return longest;
}

/// An executor that has kept up needs no longer for its log than the run has lasted.
Duration longest_replay_execution(const Scenario& scenario, const NetworkEstimate& estimate) {
  Duration longest{};
  for (const Group& group : scenario.roster.groups()) {
    if (slowest_execution(estimate, group, 1, 1) == Duration::zero()) continue;
    const std::uint64_t requests = requests_for_replicas(group, scenario.roster, estimate);
    const Duration whole_log = slowest_execution(estimate, group, requests, requests);
    longest = std::max(longest, std::min(whole_log, last_empty_start_of(group, scenario)));
  }
  return longest;
}

}  // namespace conclave

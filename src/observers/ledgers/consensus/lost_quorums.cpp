#include "observers/ledgers/consensus/lost_quorums.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "core/assert.hpp"
#include "core/faults/fault_traits.hpp"
#include "observers/ledgers/consensus/quorum_weights.hpp"
#include "observers/ledgers/run_context.hpp"

namespace conclave {

namespace {

/// The clients of one group of replicas that have open requests.
struct WaitingClients {
  std::vector<AgentRange> groups;
  Time last_start = kStartOfRun;  ///< The latest issue of an open request; kNever if one has not been issued.
};

/// Returns kNever if the replica is up, may return, or is Byzantine.
Time start_of_final_downtime(AgentId replica, const FaultTimeline& faults, Time now) {
  const auto may_restart = [now](const PlannedFault& fault) {
    return fault.window.until >= now && benign_fault(fault.behaviour) == BenignFault::restart;
  };
  const Roster& roster = faults.roster();
  if (!roster.truthful(replica) || std::ranges::any_of(roster.planned_faults(replica), may_restart)) return kNever;

  Time start = kNever;
  for (const Downtime& downtime : faults.downtimes(replica, {now, now}))
    if (downtime.window.until == kNever && !downtime.has_unplanned_end) start = std::min(start, downtime.window.from);
  return start;
}

/// Returns the replicas whose quorum every request of these clients needs, or null if there are none.
const Group* replicas_ordering_all(const Group& clients, const RunFacts& facts) {
  if (!traits_of(ProtocolKind::kName, clients.protocol).client) return nullptr;
  const auto reads = configured_option<Probability>(facts.estimate, clients, "read_only");
  const auto name = configured_option<std::string>(facts.estimate, clients, "replicas");
  if (!name || reads != Probability()) return nullptr;

  const Group* replicas = facts.roster.find(*name);
  const bool has_quorum = replicas && replicas->agents.count > 0 && !replicas->plan &&
                          replica_traits(*replicas).quorum != QuorumRule::undeclared;
  return has_quorum ? replicas : nullptr;
}

}  // namespace

Time quorum_lost_at(const Group& replicas, const FaultTimeline& faults, const NetworkEstimate& estimate, Time now) {
  CONCLAVE_ASSERT(!replicas.plan);
  const Stake stake(replicas);
  std::map<Time, std::uint64_t> losses;
  for (std::uint32_t rank = 0; rank < replicas.agents.count; rank++)
    losses[start_of_final_downtime(replicas.agents[rank], faults, now)] += stake.weight(rank);

  const std::uint64_t quorum = quorum_weight(estimate, replicas, stake);
  std::uint64_t left = stake.total();
  for (const auto& [at, weight] : losses) {
    left -= weight;
    if (left < quorum) return at;
  }
  return kNever;
}

std::vector<AgentRange> clients_without_quorum(const WorkAccount::Source& requests, const RunFacts& facts,
                                               const FaultTimeline& faults, Time now) {
  const std::span<const TimeWindow> temporary = temporary_faults_of(facts);
  if (!temporary.empty() && now <= temporary.back().until) return {};

  // The keys of both maps are the first agents of groups.
  std::map<AgentId, Time> last_starts;
  requests(now, [&](const WorkUnit& request) {
    if (request.state != WorkState::open) return;
    Time& last_start = last_starts[facts.roster.group_of(request.owner).agents.first];
    last_start = std::max(last_start, request.started);
  });

  std::map<AgentId, WaitingClients> by_replicas;
  for (const auto& [first, last_start] : last_starts) {
    const Group& clients = facts.roster.group_of(first);
    const Group* replicas = replicas_ordering_all(clients, facts);
    if (!replicas) continue;
    WaitingClients& waiting = by_replicas[replicas->agents.first];
    waiting.groups.push_back(clients.agents);
    waiting.last_start = std::max(waiting.last_start, last_start);
  }

  std::vector<AgentRange> stranded;
  for (const auto& [first, waiting] : by_replicas) {
    const Time lost_at = quorum_lost_at(facts.roster.group_of(first), faults, facts.estimate, now);
    if (lost_at != kNever && waiting.last_start >= lost_at)
      stranded.insert(stranded.end(), waiting.groups.begin(), waiting.groups.end());
  }
  return stranded;
}

}  // namespace conclave

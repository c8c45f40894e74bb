#include "simulator/run/trials/memory_estimate.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <limits>
#include <string>

#include "core/component.hpp"
#include "core/hosting/host_sockets.hpp"
#include "simulator/scenario/faults/link_loss.hpp"

namespace conclave {

namespace {

std::uint64_t number_in(const char* file) {
  std::uint64_t number = 0;
  return std::ifstream(file) >> number ? number : std::numeric_limits<std::uint64_t>::max();
}

/// All-to-all is the default pattern, so it counts only for replicas with a quorum and for reliable broadcasts.
bool votes_all_to_all(const ReplicaTraits& traits) {
  return traits.votes == VotePattern::all_to_all &&
         (traits.quorum != QuorumRule::undeclared || !traits.executes_requests);
}

bool selects_all_links_within(const LinkFault& fault, AgentRange group) {
  const auto has_group = [group](const LinkSide& side) {
    const auto covers = [group](AgentRange range) {
      return range.contains(group.first) && range.contains(group[group.count - 1]);
    };
    return side.everyone() || std::ranges::any_of(side.agents, covers);
  };
  const auto joins_group = [&](const LinkDirection& direction) {
    return has_group(direction.senders) && std::ranges::any_of(direction.receivers, has_group);
  };
  return fault.directions.empty() || std::ranges::any_of(fault.directions, joins_group);
}

/// The least share of a group's votes that cannot take TCP's direct path (engine/tcp/direct_sends.hpp).
double share_with_connections(const Scenario& scenario, AgentRange group) {
  const auto is_of_link = [](const OutageSection& outage) { return outage.link.has_value(); };
  if (scenario.network.queue == QueueDiscipline::fair || std::ranges::any_of(scenario.outages, is_of_link)) return 1;

  double share = 0;
  for (const LinkFault& fault : scenario.link_faults) {
    if (!is_permanent(fault) || !selects_all_links_within(fault, group) || !fault.kinds.empty() || fault.when) continue;
    const auto rule = fault.rule.make({scenario.roster, Stream(0, "check")});
    if (!dynamic_cast<const StreamResetRule*>(rule.get())) share = std::max(share, fault.probability.value());
  }
  return share;
}

}  // namespace

std::uint64_t least_voting_bytes(const Roster& roster) {
  std::uint64_t bytes = 0;
  for (const Group& group : roster.groups()) {
    const ReplicaTraits& traits = traits_of(ProtocolKind::kName, group.protocol).replica;
    if (votes_all_to_all(traits)) bytes += std::uint64_t{group.agents.count} * group.agents.count / 8 * traits.phases;
  }
  return bytes;
}

std::uint64_t least_connection_bytes(const Scenario& scenario) {
  constexpr double kConnectionBytes = 350;  // a socket with one vote in flight
  if (!scenario.network.tcp()) return 0;

  double pairs = 0;
  for (const Group& group : scenario.roster.groups()) {
    const auto count = static_cast<double>(group.agents.count);
    if (count > 1 && votes_all_to_all(traits_of(ProtocolKind::kName, group.protocol).replica))
      pairs += count * (count - 1) * share_with_connections(scenario, group.agents);
  }
  return static_cast<std::uint64_t>(pairs * kConnectionBytes);
}

std::uint64_t resident_memory() {
  std::uint64_t all_pages = 0;
  std::uint64_t resident_pages = 0;
  std::ifstream("/proc/self/statm") >> all_pages >> resident_pages;
  return resident_pages * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
}

std::uint64_t free_memory() {
  std::uint64_t free = std::numeric_limits<std::uint64_t>::max();
  std::ifstream memory("/proc/meminfo");
  for (std::string name, unit; memory >> name;) {
    std::uint64_t kibibytes = 0;
    if (name == "MemAvailable:" && memory >> kibibytes) free = kibibytes << 10;
    std::getline(memory, unit);
  }

  if (rlimit limit{}; getrlimit(RLIMIT_AS, &limit) == 0) free = std::min<std::uint64_t>(free, limit.rlim_cur);
  const std::uint64_t most = number_in("/sys/fs/cgroup/memory.max"), used = number_in("/sys/fs/cgroup/memory.current");
  return most > used ? std::min(free, most - used) : free;
}

}  // namespace conclave

#include "run/trials/memory_estimate.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <fstream>
#include <limits>
#include <string>

#include "core/component.hpp"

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

}  // namespace

std::uint64_t least_voting_bytes(const Roster& roster) {
  std::uint64_t bytes = 0;
  for (const Group& group : roster.groups()) {
    const ReplicaTraits& traits = traits_of(ProtocolKind::kName, group.protocol).replica;
    if (votes_all_to_all(traits)) bytes += std::uint64_t{group.agents.count} * group.agents.count / 8 * traits.phases;
  }
  return bytes;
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

#include "protocols/hierarchy/member/first_root.hpp"

#include <algorithm>
#include <string>
#include <tuple>
#include <vector>

#include "core/groups/group_stack.hpp"
#include "protocols/hierarchy/task_graph.hpp"

namespace conclave {

namespace {

/// The properties that the scenario states for a member. Sampled abilities are not among them.
auto stated_profile(const MemberOptions& options, std::uint32_t rank) {
  ProfileSection stated;
  for (const ProfileSection& each : options.profiles)
    if (rank >= each.first && rank - each.first < each.count) stated = each;

  const std::optional<ByteCount> memory = stated.memory ? stated.memory : options.memory;
  return std::tuple(stated.abilities, stated.capacity, stated.roles, memory ? memory->bytes : UINT64_MAX, stated.model);
}

/// The properties that decide how fast a member can serve as the root: its links, and its time for an input.
auto capacity_to_lead(const Deployment& deployment, AgentId member, AgentRange electors) {
  const AgentsEstimate own = deployment.estimate.of({member, 1});

  // The last member shows a difference between the links of two electors, whose route to each other has both.
  std::vector<Duration> latencies;
  for (const AgentId other : electors)
    if (other != member) latencies.push_back(deployment.estimate.latency(member, other));
  std::ranges::sort(latencies);
  const AgentRange group = deployment.group.agents;
  if (group.count > electors.count) latencies.push_back(deployment.estimate.latency(member, group[group.count - 1]));

  return std::tuple(own.bandwidth.bits_per_second, own.download.bits_per_second, own.handling, own.verify, latencies);
}

/// True if a table of times has a column for an elector.
bool has_job_for(const Deployment& deployment, AgentRange electors) {
  const auto is_elector = [&](const std::string& name) {
    return electors.contains(deployment.roster.agent_called(name).value_or(kNobody));
  };
  return std::ranges::any_of(deployment.roster.groups(), [&](const Group& group) {
    const Value* owner = deployment.estimate.options(group.name, ProtocolCatalog::built_in_name("job_owner"));
    const std::optional<JobSection> job = option_in<JobSection>(owner, "job");
    return job && std::ranges::any_of(job->workers, is_elector);
  });
}

}  // namespace

AgentId first_root(const MemberOptions& options, const Deployment& deployment) {
  const AgentRange group = deployment.group.agents;
  if (options.structure == StructureKind::given) return group.first;
  // A stated `machine` is the same for all. `options` cannot tell, because the engine fills in each agent's host.
  const Value* stated = deployment.estimate.options(deployment.group.name, deployment.group.protocol);
  if (stated && stated->find("machine") && stated->find("machine")->is_map()) return group.first;

  const auto power = [&](AgentId elector) {
    const AgentsEstimate host = deployment.estimate.of({elector, 1});
    return static_cast<double>(host.speed.flops) * (options.all_cores ? host.host_cores : 1);
  };
  const AgentId weakest = std::ranges::min(electors_of(options, group), {}, power);
  if (weakest == group.first) return weakest;

  const AgentRange electors{group.first, std::min(options.electors, group.count)};
  const auto is_like_first = [&](AgentId elector) {
    return stated_profile(options, group.rank(elector)) == stated_profile(options, 0) &&
           capacity_to_lead(deployment, elector, electors) == capacity_to_lead(deployment, group.first, electors);
  };
  const bool are_alike = std::all_of(electors.begin(), electors.end(), is_like_first);
  return are_alike && !has_job_for(deployment, electors) ? weakest : group.first;
}

}  // namespace conclave

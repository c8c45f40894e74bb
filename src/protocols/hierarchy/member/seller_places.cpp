#include "protocols/hierarchy/member/seller_places.hpp"

#include <algorithm>

#include "core/groups/group_stack.hpp"
#include "protocols/hierarchy/root/chart.hpp"
#include "protocols/hierarchy/structure.hpp"
#include "words/auction/configured_market.hpp"

namespace conclave {

namespace {

/// The number of members that have no subordinates while all are up.
std::uint32_t planned_sellers(const MemberOptions& options, AgentRange group) {
  const StructureKind kind = options.structure == StructureKind::best ? StructureKind::tree : options.structure;
  const ManagerCosts costs{options.latency, options.message_cost, options.heartbeat};
  const Shape shape = kind == StructureKind::given ? Chart(*options.chart, group).shape()
                                                   : design(kind, group.count, options.span, costs);
  return std::max(1U, shape.members() - shape.managers);
}

}  // namespace

Profile with_seller_places(Profile profile, const MemberOptions& options, const Deployment& deployment) {
  const Group& group = deployment.group;
  if (!sells_work(deployment.estimate, group)) return profile;

  // `options` cannot tell whether `machine` is stated, because the engine fills in each agent's host.
  const Value* stated = deployment.estimate.options(group.name, group.protocol);
  if (const Value* machine = stated ? stated->find("machine") : nullptr; machine && machine->is_map()) return profile;

  const std::uint64_t places = invited_capacity(deployment.estimate, deployment.roster, group);
  const std::uint32_t sellers = planned_sellers(options, group.agents);
  const auto share = static_cast<std::uint32_t>(std::min<std::uint64_t>((places + sellers - 1) / sellers, kCoresMax));
  profile.machine.cores = std::max(profile.machine.cores, share);
  return profile;
}

}  // namespace conclave

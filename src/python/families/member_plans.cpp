// The functions behind `conclave.consensus.Plan`. Each takes an agent of the group first.

#include <fmt/format.h>

#include <vector>

#include "core/groups/group_stake.hpp"
#include "core/member_plan.hpp"
#include "core/user_error.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"

namespace conclave::python {

namespace {

const Group& planned_group(Py member) {
  const Context* context = ContextScope::current();
  if (!context || !context->roster) throw UserError("the agents are not known here");
  const auto id = as<AgentId>(member);
  if (index(id) < context->roster->size()) return context->roster->group_of(id);
  throw UserError(fmt::format("there is no such agent: the ids are 0 to {}", context->roster->size() - 1));
}

/// The time, the quorum and the weights of each configuration. A group without a plan has one.
std::vector<std::vector<Object>> planned_configurations(const Group& group) {
  const MemberPlan fixed({{kStartOfRun, Stake(group)}}, decides_by_majority(group));
  const MemberPlan& plan = group.plan ? *group.plan : fixed;

  std::vector<std::vector<Object>> all;
  for (const auto& [at, stake] : plan.configurations()) {
    std::vector<std::uint64_t> weights(stake.members());
    for (std::uint32_t rank = 0; rank < stake.members(); rank++) weights[rank] = stake.weight(rank);
    all.push_back({to_python(at), to_python(plan.quorum(stake)), to_python(weights)});
  }
  return all;
}

const bool registered = add_native<1>("plan_agents", [](Arguments given) { return planned_group(given[0]).agents; }) &&
                        add_native<1>("plan_configurations",
                                      [](Arguments given) { return planned_configurations(planned_group(given[0])); });

}  // namespace

}  // namespace conclave::python

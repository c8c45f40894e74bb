#include "python/families/account_keepers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/groups/group_stack.hpp"
#include "core/user_error.hpp"

namespace conclave::python {

namespace {

/// Returns nothing unless the group runs a ModelAgent. No other class in Python can have an option that is a section.
std::optional<CallerOptions> model_agent_caller(const NetworkEstimate& estimate, const Group& group) {
  const ComponentInfo* protocol = find_component("protocol", group.protocol);
  if (!protocol || protocol->source.empty()) return std::nullopt;
  return option_in<CallerOptions>(estimate.options(group.name, group.protocol), "caller");
}

}  // namespace

AccountKeepers::AccountKeepers(const Deployment& deployment) {
  std::set<std::string> providers;
  for (const Group& group : deployment.roster.groups()) {
    const std::optional<CallerOptions> caller = model_agent_caller(deployment.estimate, group);
    if (!caller) continue;
    for (const FallbackOptions& choice : caller->choices()) providers.insert(choice.provider.value_or(""));

    Diagnostics found;
    check_same_layers(deployment, group, {}, found);
    groups_.push_back({group.agents, found.empty() ? std::string() : found.all().front().message});
  }

  const Group* only = providers.size() == 1 ? deployment.roster.find(*providers.begin()) : nullptr;
  if (only && only->agents.count == 1) sole_provider_ = only->agents.first;
}

AgentId AccountKeepers::keeper(std::optional<AgentId> named, const Roster& roster) const {
  if (!named && sole_provider_) return *sole_provider_;

  const AgentId chosen = named.value_or(groups_.at(0).agents.first);
  const auto group =
      std::ranges::find_if(groups_, [chosen](const Candidates& each) { return each.agents.contains(chosen); });
  if (group == groups_.end())
    throw UserError(fmt::format("account.keeper: expected an agent that is a ModelAgent, found {}",
                                index(chosen) < roster.size() ? roster.name(chosen) : std::to_string(index(chosen))));
  if (!group->obstacle.empty())
    throw UserError(fmt::format("{} cannot keep the account: {}; name another `keeper` in the Account",
                                roster.name(chosen), group->obstacle));
  return chosen;
}

}  // namespace conclave::python

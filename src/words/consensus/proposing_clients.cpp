#include "words/consensus/proposing_clients.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/groups/group_stack.hpp"
#include "words/consensus/data_context.hpp"

namespace conclave {

bool can_offer_proposals(std::string_view protocol) {
  const ComponentInfo* info = find_component(ProtocolKind::kName, protocol);
  return info && info->traits.client &&
         std::ranges::count(info->params->params(), SectionOf<ProposalList>::table(), &ParamTable::Param::section) > 0;
}

ProposalList proposals_in(std::string_view protocol, const Value& options) {
  if (!can_offer_proposals(protocol)) return {};
  return option_in<ProposalList>(&options, kProposalsOption).value_or(ProposalList());
}

const Value* context_in(std::string_view protocol, const Value& options) {
  constexpr std::string_view kOption = "context";
  const Value* value = options.is_map() ? options.find(kOption) : nullptr;
  if (!value || value->text == DataContextCatalog::built_in_name(DataContextChoice().chosen.name)) return nullptr;

  const ComponentInfo* info = find_component(ProtocolKind::kName, protocol);
  const auto selects_context = [&](const ParamTable::Param& param) {
    return param.name == kOption && param.type == ParamType<DataContextChoice>::name();
  };
  return info && std::ranges::any_of(info->params->params(), selects_context) ? value : nullptr;
}

ProposingClients::ProposingClients(const Roster& roster, const NetworkEstimate& estimate, const Group* replicas) {
  const auto add = [&](const Group& group) {
    if (group.agents.count == 0 || !can_offer_proposals(group.protocol)) return;
    const Value* options = estimate.options(group.name, group.protocol);
    const Group* used = roster.find(option_in<std::string>(options, "replicas").value_or(""));
    if (!options || !used || (replicas && used->name != replicas->name)) return;
    ClientGroup clients{group.agents, used, proposals_in(group.protocol, *options),
                        option_in<bool>(options, kAcceptRefusalsOption).value_or(false)};
    proposals_ += clients.proposals.all().size();
    groups_.emplace(group.agents.first, std::move(clients));
  };

  if (replicas) {
    for (const Group* group : estimate.groups_naming(roster, *replicas)) add(*group);
  } else {
    for (const Group& group : roster.groups()) add(group);
  }
}

const ProposingClients::ClientGroup* ProposingClients::find(AgentId client) const {
  const auto after = groups_.upper_bound(client);
  if (after == groups_.begin()) return nullptr;
  const ClientGroup& group = std::prev(after)->second;
  return group.agents.contains(client) ? &group : nullptr;
}

}  // namespace conclave

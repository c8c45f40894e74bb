// The load-time rules that connect the clients' proposals with the context of their replicas.

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>
#include <vector>

#include "core/group_rules.hpp"
#include "core/groups/group_stack.hpp"
#include "core/options/scenario_defaults.hpp"
#include "protocols/consensus/proposals/fact_condition.hpp"
#include "words/consensus/data_context.hpp"
#include "words/consensus/proposing_clients.hpp"

namespace conclave {
namespace {

void check_fact_condition(const Value::Entry& entry, std::span<const ProposalList> lists, Location at,
                          Diagnostics& diagnostics) {
  const FactCondition condition(entry, diagnostics);
  std::set<std::string> names;
  std::vector<const NamedProposal*> holders;
  for (const ProposalList& list : lists)
    for (const NamedProposal& proposal : list.all()) {
      for (const ProposalFact& fact : proposal.facts) names.insert(fact.name);
      if (proposal.find(entry.key)) holders.push_back(&proposal);
    }
  const bool has_only_numbers = std::ranges::all_of(
      holders, [&](const NamedProposal* proposal) { return proposal->find(entry.key)->number.has_value(); });
  for (const NamedProposal* proposal : holders) {
    const ProposalFact& fact = *proposal->find(entry.key);
    if (const std::string_view remedy = condition.mismatch(fact, has_only_numbers); !remedy.empty())
      return diagnostics.error(at,
                               fmt::format("`{}` of the proposal `{}` is `{}`, which cannot be compared with `{}`",
                                           entry.key, proposal->name, fact.text, condition.text()),
                               std::string(remedy));
  }
  if (names.contains(entry.key)) return;
  diagnostics.error(at, fmt::format("no proposal has the fact `{}`", entry.key),
                    names.empty() ? fmt::format("give a client of this group proposals, as in `consensus_client: "
                                                "{{ proposals: [{{ name: first, facts: {{ {}: VALUE }} }}] }}`",
                                                entry.key)
                                  : suggestion(entry.key, {names.begin(), names.end()}));
}

void check_fact_conditions(const ConfiguredGroup& replicas, std::span<const ConfiguredGroup> groups,
                           Diagnostics& diagnostics) {
  const Value* context = context_in(replicas.protocol, replicas.options);
  const Value* conditions =
      context && context->is_map() ? context->find(DataContextCatalog::built_in_name("facts")) : nullptr;
  if (!conditions) return;
  std::vector<ProposalList> lists;
  for (const ConfiguredGroup& clients : groups)
    if (option_in<std::string>(&clients.options, "replicas") == replicas.name)
      lists.push_back(proposals_in(clients.protocol, clients.options));
  for (const Value::Entry& entry : conditions->entries)
    check_fact_condition(entry, lists, entry.at == Location() ? replicas.place_of("context") : entry.at, diagnostics);
}

void note_unoffered_proposals(const ConfiguredGroup& clients, Diagnostics& diagnostics) {
  const Value* list = can_offer_proposals(clients.protocol) ? clients.options.find(kProposalsOption) : nullptr;
  const std::uint64_t requests = clients.requests.value_or(0);
  if (!list || requests == 0 || requests >= list->items.size()) return;
  diagnostics.note("unoffered_proposals",
                   fmt::format("`{}` offers only the first {} of its {} proposals; raise `workload.requests`",
                               clients.name, requests, list->items.size()),
                   {{"group", clients.name}, {"offered", requests}, {"proposals", list->items.size()}});
}

void check_proposals(std::span<const ConfiguredGroup> groups, Diagnostics& diagnostics, std::vector<std::string>&) {
  if (!diagnostics.empty()) return;
  for (const ConfiguredGroup& group : groups) {
    check_fact_conditions(group, groups, diagnostics);
    note_unoffered_proposals(group, diagnostics);
  }
}

/// From edition 3 on, a client promises `progress`, which a refusal without an answer would violate.
bool accepts_refusals_by_default(const ComponentInfo& protocol, const Value& options, const Value& agents,
                                 int edition) {
  if (!can_offer_proposals(protocol.name) || (edition < 3 && !options.find(kProposalsOption))) return false;
  const auto has_context = [](const Value::Entry& key) { return context_in(key.key, key.value) != nullptr; };
  const std::optional<std::string> replicas = option_in<std::string>(&options, "replicas");
  return std::ranges::any_of(agents.items, [&](const Value& group) {
    return std::ranges::any_of(group.entries, has_context) &&
           (!replicas || option_in<std::string>(&group, "group") == replicas);
  });
}

const bool registered = add_group_rule("proposals", check_proposals) &&
                        declare_scenario_default({kAcceptRefusalsOption, "true", accepts_refusals_by_default});

}  // namespace
}  // namespace conclave

// The load-time rules that connect the clients' proposals with the context of their replicas.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <span>
#include <vector>

#include "core/group_rules.hpp"
#include "core/groups/group_stack.hpp"
#include "core/options/scenario_defaults.hpp"
#include "protocols/consensus/proposals/condition_fit.hpp"
#include "words/consensus/data_context.hpp"
#include "words/consensus/proposing_clients.hpp"

namespace conclave {
namespace {

using OfferedFacts = std::map<std::string_view, std::vector<OfferedFact>>;

void report_unknown_fact(const Value::Entry& entry, const OfferedFacts& facts, Location at, Diagnostics& diagnostics) {
  std::vector<std::string> names;
  for (const auto& [name, values] : facts) names.emplace_back(name);

  diagnostics.error(at, fmt::format("no proposal has the fact `{}`", entry.key),
                    names.empty() ? fmt::format("give a client of this group proposals, as in `consensus_client: "
                                                "{{ proposals: [{{ name: first, facts: {{ {}: VALUE }} }}] }}`",
                                                entry.key)
                                  : suggestion(entry.key, names));
}

void check_fact_conditions(const ConfiguredGroup& replicas, std::span<const ConfiguredGroup> groups,
                           Diagnostics& diagnostics) {
  const Value* context = context_in(replicas.protocol, replicas.options);
  const Value* conditions =
      context && context->is_map() ? context->find(DataContextCatalog::built_in_name("facts")) : nullptr;
  if (!conditions) return;

  std::vector<ProposalList> lists;  // They own the facts.
  OfferedFacts facts;
  for (const ConfiguredGroup& clients : groups) {
    if (option_in<std::string>(&clients.options, "replicas") != replicas.name) continue;
    lists.push_back(proposals_in(clients.protocol, clients.options));
    for (const NamedProposal& proposal : lists.back().all())
      for (const ProposalFact& fact : proposal.facts)
        facts[fact.name].push_back({proposal.name, &fact, clients.percent_columns.contains(fact.name)});
  }

  for (const Value::Entry& entry : conditions->entries) {
    if (diagnostics.count() > kDiagnosticsMax) return;
    const Location at = entry.at == Location() ? replicas.place_of("context") : entry.at;
    const auto values = facts.find(entry.key);
    if (values == facts.end()) {
      report_unknown_fact(entry, facts, at, diagnostics);
      continue;
    }

    check_condition_fit(FactCondition(entry, diagnostics), values->second, at, diagnostics);
  }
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

/// A client promises `progress`, which a refusal without an answer would violate.
bool accepts_refusals_by_default(const ComponentInfo& protocol, const Value& options, const Value& agents) {
  if (!can_offer_proposals(protocol.name)) return false;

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

#include "simulator/scenario/faults/leader_partition.hpp"

#include <algorithm>
#include <string>
#include <string_view>

#include "core/faults/fault_traits.hpp"
#include "simulator/scenario/groups/selection.hpp"

namespace conclave {

namespace {

bool names_leader(const Value& value) {
  return value.text.ends_with("[leader]") || std::ranges::any_of(value.items, names_leader);
}

/// Returns the only name on a side if that names a leader, and otherwise null.
const Value* sole_leader(const Value* side) {
  if (side && side->items.size() == 1) side = &side->items.front();
  return side && side->is_scalar() && names_leader(*side) ? side : nullptr;
}

/// Lists whole groups by their names, and other agents one by one.
Value peer_names(const Value& written, Draft& draft) {
  const Roster& roster = draft.scenario.roster;
  Value names = Value::list({}, written.at);
  for (const AgentRange range : select_agents(written, roster, draft.diagnostics)) {
    for (std::uint32_t rank = 0; rank < range.count;) {
      const Group& group = roster.group_of(range[rank]);
      const bool whole = range[rank] == group.agents.first && rank + group.agents.count <= range.count;
      names.items.push_back(Value::scalar(whole ? group.name : roster.name(range[rank]), true, written.at));
      rank += whole ? group.agents.count : 1;
    }
  }
  return names;
}

struct LeaderCut {
  const Value* leader = nullptr;
  const Value* peers = nullptr;  ///< null for all agents
  std::string_view direction = "both";
};

/// Reads the two sides of the partition. The result has no leader if the entry has no valid form.
LeaderCut leader_cut(const Value& entry) {
  const Value *agents = entry.find("agents"), *between = entry.find("between");
  const Value *senders = entry.find("senders"), *receivers = entry.find("receivers");
  if ((agents ? 1 : 0) + (between ? 1 : 0) + (senders || receivers ? 1 : 0) != 1) return {};
  if (agents) return {sole_leader(agents)};
  if (between && between->items.size() != 2) return {};

  const Value* first = between ? &between->items.front() : senders;
  const Value* second = between ? &between->items.back() : receivers;
  if (const Value* leader = sole_leader(first)) return {leader, second, between ? "both" : "outgoing"};
  return {sole_leader(second), first, between ? "both" : "incoming"};
}

std::string isolating_behaviour() {
  for (const ComponentInfo& component : all_components())
    if (component.kind == BehaviourKind::kName && component.traits.fault.kind == BenignFault::isolation)
      return std::string(component.name);
  return {};
}

}  // namespace

std::optional<Value> with_isolated_leader(const Value& entry, Draft& draft) {
  const Value* link = entry.is_map() ? entry.find("link") : nullptr;
  if (!link || traits_of(LinkKind::kName, link->text).fault.kind != BenignFault::isolation) return entry;

  // A behaviour drops messages above the transport, where TCP would neither repeat them nor back off.
  if (draft.section.network.tcp()) return entry;

  Value sides, rest;
  split(entry, {"link", "agents", "between", "senders", "receivers"}, sides, rest);
  const auto has_leader = [](const Value::Entry& side) { return names_leader(side.value); };
  if (entry.find("when") || !entry.find("from") || std::ranges::none_of(sides.entries, has_leader)) return entry;

  const LeaderCut cut = leader_cut(entry);
  if (!cut.leader || (cut.peers && names_leader(*cut.peers))) {
    draft.diagnostics.error(entry.at, "a partition at a given time needs the leader alone on one of two sides",
                            "expected for example `between: [\"replica[leader]\", replica]`");
    return std::nullopt;
  }

  const std::size_t errors_before = draft.diagnostics.count();
  rest.set("behaviour", Value::scalar(isolating_behaviour(), false, link->at));
  rest.set("agents", *cut.leader);
  rest.set("direction", Value::scalar(std::string(cut.direction), false, entry.at));
  if (cut.peers) rest.set("peers", peer_names(*cut.peers, draft));
  return draft.diagnostics.count() == errors_before ? std::optional(rest) : std::nullopt;
}

}  // namespace conclave

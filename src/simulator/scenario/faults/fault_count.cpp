#include "simulator/scenario/faults/fault_count.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "core/random.hpp"
#include "core/text/wording.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/faults/leaders.hpp"
#include "simulator/scenario/groups/selection.hpp"

namespace conclave {

std::size_t AgentCount::of(std::size_t agents) const {
  if (!share) return number;
  std::size_t count = 0;
  while (count < agents && std::is_lteq(share->compare(count + 1, agents))) count++;
  return count;
}

std::string ParamType<AgentCount>::schema() {
  return fmt::format(R"({{"anyOf":[{},{}]}})", ParamType<std::uint32_t>::schema(), ParamType<StakeShare>::schema());
}

std::optional<AgentCount> ParamType<AgentCount>::read(const Value& value, Diagnostics& diagnostics) {
  Diagnostics ignored;
  if (const auto number = ParamType<std::uint32_t>::read(value, ignored)) return AgentCount{*number};
  if (const auto share = StakeShare::of(value.text)) return AgentCount{.share = share};
  params_detail::wrong_type(value, "a number of agents such as `2`, or a share such as `25%` or `1/3`", diagnostics);
  return std::nullopt;
}

Value ParamType<AgentCount>::write(const AgentCount& count) {
  return Value::scalar(count.share ? count.share->text : std::to_string(count.number));
}

bool has_agent_count(const Value& entry) {
  if (!entry.is_map() || !entry.find("count")) return false;
  const Value *rule = entry.find("link"), *name = rule ? rule : entry.find("behaviour");
  const ComponentInfo* component =
      name ? find_component(rule ? LinkKind::kName : BehaviourKind::kName, name->text) : nullptr;
  return component && !contains(component->params->names(), "count");
}

std::vector<std::string> keys_without_count(const ParamTable& table) {
  std::vector<std::string> keys = table.names();
  std::erase(keys, "count");
  return keys;
}

std::optional<Value> VictimSampler::with_victims(Value entry) {
  if (!has_agent_count(entry)) return entry;

  Diagnostics& diagnostics = draft_.diagnostics;
  const Value written = *entry.find("count");
  std::erase_if(entry.entries, [](const Value::Entry& key) { return key.key == "count"; });
  Value* agents = entry.find("agents");
  if (!agents) diagnostics.error(written.at, "`count` needs `agents` to sample from", "add such as `agents: replica`");
  const std::optional<AgentCount> wanted = ParamType<AgentCount>::read(written, diagnostics);
  if (!agents || !wanted || !ParamType<Selection>::read(*agents, diagnostics)) return std::nullopt;

  const Stream draws(draft_.section.seed, "fault victims");
  const std::uint64_t first_draw = faults_++ << 32;

  // A leader is not known yet, so it cannot be sampled among other agents.
  const std::vector<Value> terms = agents->is_list() ? agents->items : std::vector{*agents};
  if (const auto leader = std::ranges::find_if(terms, is_leader_term); leader != terms.end()) {
    if (terms.size() == 1 && wanted->of(1) == 1) return entry;
    if (wanted->share ? wanted->share->numerator > 0 : wanted->number > 0)
      diagnostics.error(written.at,
                        fmt::format("`count` is {}, but `{}` cannot be sampled", written.text, leader->text),
                        "expected 0 to leave the fault out, or 1 if `agents` names only the leader");
    return std::nullopt;
  }

  std::vector<std::tuple<bool, std::uint64_t, AgentId>> order;
  for (const AgentRange range : select_agents(*agents, draft_.scenario.roster, diagnostics))
    for (const AgentId id : range) order.emplace_back(sampled_.contains(id), draws.at(first_draw + order.size()), id);
  if (order.empty()) return std::nullopt;

  const std::size_t count = wanted->of(order.size());
  if (count > order.size())
    diagnostics.error(written.at,
                      fmt::format("`count` is {}, and `agents` names only {}", count, counted(order.size(), "agent")));
  if (count == 0 && wanted->share && wanted->share->numerator > 0)
    diagnostics.error(written.at,
                      fmt::format("{} of {} is less than one", written.text, counted(order.size(), "agent")),
                      "write `count: 1`, or `count: 0` to leave the fault out");
  if (count == 0 || count > order.size()) return std::nullopt;

  std::ranges::sort(order);
  std::set<AgentId> victims;
  for (std::size_t i = 0; i < count; i++) victims.insert(std::get<AgentId>(order[i]));
  *agents = Value::list({}, agents->at);
  for (const AgentId id : victims)
    agents->items.push_back(Value::scalar(draft_.scenario.roster.name(id), true, agents->at));
  sampled_.merge(victims);
  return entry;
}

}  // namespace conclave

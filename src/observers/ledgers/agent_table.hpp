// A value for each agent whose events an observer sees.
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "core/roster.hpp"

namespace conclave {

/// Its size follows the roster's own groups, so the tables of many instances together are no larger than one for the
/// run. An agent that has not been written has the default value.
template <class Value>
class AgentTable {
 public:
  explicit AgentTable(const Roster& roster) : dense_agents_(dense_agents_of(roster)), dense_(dense_agents_.count) {}

  [[gnu::always_inline]] Value& operator[](AgentId id) {
    const std::uint32_t rank = index(id) - index(dense_agents_.first);
    return rank < dense_agents_.count ? dense_[rank] : others_[id];
  }
  const Value& operator[](AgentId id) const {
    if (dense_agents_.contains(id)) return dense_[dense_agents_.rank(id)];
    const auto found = others_.find(id);
    return found == others_.end() ? default_ : found->second;
  }

 private:
  /// All agents of a run. For a part, its largest group and those that follow it without a gap.
  static AgentRange dense_agents_of(const Roster& roster) {
    const std::vector<Group>& groups = roster.groups();
    if (!roster.is_part() || groups.empty()) return {agent(0), roster.size()};
    auto next = std::ranges::max_element(groups, {}, [](const Group& group) { return group.agents.count; });
    AgentRange agents = next->agents;
    while (++next != groups.end() && next->agents.first == agents[agents.count]) agents.count += next->agents.count;
    return agents;
  }

  AgentRange dense_agents_;
  std::vector<Value> dense_;
  std::map<AgentId, Value> others_;
  Value default_{};
};

}  // namespace conclave

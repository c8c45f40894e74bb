// The names by which programs know the agents of a run. The agents of group `n` are n0, n1, and so on. A service, which
// is a group of one, has the name of its group, such as `lin-kv`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/roster.hpp"

namespace conclave {

class NodeNames {
 public:
  /// Programs are numbered from `first`, all others from 0.
  NodeNames(const Roster& roster, std::uint32_t first) : roster_(&roster), first_(first) {}
  /// In addition, the agents of `group` have these names if there is one for each.
  NodeNames(const Roster& roster, std::uint32_t first, const Group& group, std::vector<std::string> names)
      : roster_(&roster), first_(first) {
    if (names.size() != group.agents.count) return;
    named_ = group.agents;
    names_ = std::move(names);
  }

  std::string of(AgentId id) const;
  std::optional<AgentId> agent(std::string_view name) const;

 private:
  std::uint32_t first_of(const Group& group) const;

  const Roster* roster_;
  std::uint32_t first_;
  AgentRange named_{};
  std::vector<std::string> names_;
};

/// Returns why these cannot be the names of the group's agents, or an empty string if they can or there are none.
std::string problem_with_names(const Roster& roster, const Group& group, const std::vector<std::string>& names);

}  // namespace conclave

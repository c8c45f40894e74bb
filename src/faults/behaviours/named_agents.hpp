// Options of behaviours that name single agents.
#pragma once

#include <fmt/format.h>

#include <optional>
#include <string>
#include <vector>

#include "core/diagnostics.hpp"
#include "core/roster.hpp"
#include "core/value.hpp"

namespace conclave {

/// Resolves names such as `replica[2]`, in their order. With `diagnostics`, it reports the agents that do not exist.
inline std::vector<AgentId> named_agents(const std::vector<std::string>& names, const Roster& roster,
                                         Diagnostics* diagnostics = nullptr, const Value* written = nullptr) {
  std::vector<AgentId> found;
  for (std::size_t i = 0; i < names.size(); i++) {
    if (const std::optional<AgentId> id = roster.agent_called(names[i])) {
      found.push_back(*id);
    } else if (diagnostics) {
      const bool listed = written && i < written->items.size();
      diagnostics->error(listed    ? written->items[i].at
                         : written ? written->at
                                   : Location{},
                         fmt::format("there is no agent `{}`", names[i]), "expected one agent, such as `replica[2]`");
    }
  }
  return found;
}

}  // namespace conclave

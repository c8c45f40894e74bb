// The options of a group's agents where `per_agent` makes them differ. NetworkEstimate::options() has only those of the
// group, which suffices for every option without the mark `may_differ`.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/estimate.hpp"
#include "core/roster.hpp"

namespace conclave {

// NetworkEstimate::options() also answers to these names, which no component can have.

/// After the derivation, a list with one AgentOptions::describe() for each set of agents with the same entries.
inline constexpr std::string_view kOptionSets = "group.per_agent";
/// While such a set is derived, the derived options of the protocol at other agents of its group. It is null for the
/// first options that are derived for any agent.
inline constexpr std::string_view kOptionsOfOtherAgents = "group.other_agents";

class AgentOptions {
 public:
  /// Borrows both. The estimate has the derived options.
  AgentOptions(const NetworkEstimate& estimate, const Group& group)
      : estimate_(estimate), group_(group), sets_(estimate.options(group.name, kOptionSets)) {}

  /// `options` has a map for each component. `entries` has one too, with the position of the entry of each own option.
  static Value describe(std::span<const AgentRange> agents, Value options, Value entries);

  /// False if the group has no entries.
  bool differ() const { return sets_ != nullptr; }
  /// The options of a component for the group, and for each set. None of them is null.
  std::vector<const Value*> all(std::string_view component) const;
  /// The options of one agent's component; null if it has no such component.
  const Value* of(AgentId id, std::string_view component) const;
  /// The place of an agent's option in the resolved scenario, such as `agents.replica.per_agent[0].raft.heartbeat`.
  std::string path(AgentId id, std::string_view component, std::string_view option) const;

 private:
  /// Returns null for an agent without entries.
  const Value* set_of(AgentId id) const;

  const NetworkEstimate& estimate_;
  const Group& group_;
  const Value* sets_;
};

}  // namespace conclave

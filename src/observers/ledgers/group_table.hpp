// A value for each group whose agents' events an observer sees.
#pragma once

#include <map>

#include "core/roster.hpp"

namespace conclave {

/// Consecutive events mostly come from one group, so the table finds that group again without a search.
template <class Value>
class GroupTable {
 public:
  struct Entry {
    const Group* group;
    Value value{};
  };

  /// Borrows the roster.
  explicit GroupTable(const Roster& roster) : roster_(roster) {}
  GroupTable(const GroupTable&) = delete;
  GroupTable& operator=(const GroupTable&) = delete;

  /// Returns the entry of the agent's group, and adds it if it is new. The reference stays valid.
  [[gnu::always_inline]] Entry& of(AgentId id) {
    return index(id) - index(recent_agents_.first) < recent_agents_.count ? *recent_ : look_up(id);
  }
  /// The keys are the first agents of the groups.
  const std::map<AgentId, Entry>& entries() const { return entries_; }

 private:
  [[gnu::noinline]] Entry& look_up(AgentId id) {
    const Group& group = roster_.group_of(id);
    recent_agents_ = group.agents;
    recent_ = &entries_.try_emplace(group.agents.first, Entry{&group}).first->second;
    return *recent_;
  }

  const Roster& roster_;
  std::map<AgentId, Entry> entries_;
  AgentRange recent_agents_;
  Entry* recent_ = nullptr;
};

}  // namespace conclave

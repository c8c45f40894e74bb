// The options of the run's model providers, for checkers and outcomes.
#pragma once

#include <vector>

#include "core/checker.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {

class ProviderGroups {
 public:
  struct Entry {
    const Group* group;
    ProviderOptions options;
  };

  /// Borrows the roster.
  explicit ProviderGroups(const RunFacts& facts) {
    for (const Group& group : facts.roster.groups())
      if (auto options = provider_options(facts.estimate, group)) entries_.push_back({&group, std::move(*options)});
  }

  /// The groups in the order of the scenario.
  const std::vector<Entry>& all() const { return entries_; }
  /// Returns null if the agent is no provider.
  const Entry* of(AgentId id) const {
    for (const Entry& entry : entries_)
      if (entry.group->agents.contains(id)) return &entry;
    return nullptr;
  }

 private:
  std::vector<Entry> entries_;
};

}  // namespace conclave

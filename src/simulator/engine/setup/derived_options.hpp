// The protocols and layers of a scenario with the options that follow from its platform (core/derivation.hpp).
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/estimate.hpp"
#include "simulator/engine/setup/derived_sets.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

class DerivedOptions {
 public:
  /// The scenario is borrowed.
  explicit DerivedOptions(const Scenario& scenario) : scenario_(scenario) {}

  /// Runs the hooks of all groups, once. Throws PlatformError if a component rejects its derived options. The estimate
  /// must outlive the stacks.
  void derive(const NetworkEstimate& estimate);

  /// The stack of the group at this position. Requires derive().
  const DerivedStack& stack(std::size_t group) const;
  /// The stack of one of that group's agents, which `per_agent` can make another one.
  const DerivedStack& stack(std::size_t group, AgentId id) const;
  /// Works as NetworkEstimate::options() does.
  const Value* find(std::string_view group, std::string_view component) const;
  /// The warnings and notes of the components' hooks, and the notes about long timers.
  const Advisories& advisories() const { return advisories_; }
  /// The scenario's resolved form with the derived values. Requires derive().
  Value resolved() const;

 private:
  /// Removes the notes from this position on that the faults of the group make needless.
  void remove_needless_notes(std::size_t first, const Group& group);

  const Scenario& scenario_;
  std::vector<DerivedStack> stacks_;         ///< the list is empty until the stacks of all groups are derived
  std::map<std::size_t, DerivedSets> sets_;  ///< The key is the position of a group with `per_agent`.
  Advisories advisories_;
};

}  // namespace conclave

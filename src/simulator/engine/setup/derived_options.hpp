// The protocols and layers of a scenario with the options that follow from its platform (core/derivation.hpp).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/estimate.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

class DerivedOptions {
 public:
  struct Stack {
    ProtocolCatalog::Chosen protocol;
    std::vector<LayerCatalog::Chosen> layers;  ///< the outermost layer comes first
  };

  /// The scenario is borrowed.
  explicit DerivedOptions(const Scenario& scenario) : scenario_(scenario) {}

  /// Runs the hooks of all groups, once. Throws PlatformError if a component rejects its derived options.
  void derive(const NetworkEstimate& estimate);

  /// The stack of the group at this position. Requires derive().
  const Stack& stack(std::size_t group) const;
  /// Works as NetworkEstimate::options() does.
  const Value* find(std::string_view group, std::string_view component) const;
  /// The warnings and notes of the components' hooks, and the notes about long timers.
  const Advisories& advisories() const { return advisories_; }
  /// The scenario's resolved form with the derived values. Requires derive().
  Value resolved() const;

 private:
  const Scenario& scenario_;
  std::vector<Stack> stacks_;  ///< the list is empty until the stacks of all groups are derived
  Advisories advisories_;
};

}  // namespace conclave

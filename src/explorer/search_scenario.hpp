// A scenario as it is searched: a few concurrent requests, a time from which there are no more network faults, and time
// to recover.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/user_error.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

/// The scenario cannot be loaded. what() holds the diagnostics.
struct InvalidScenario : UserError {
  using UserError::UserError;
};

struct SearchScenario {
  std::vector<std::string> set;  ///< the overrides that give `extended`
  Scenario quick;                ///< for most executions
  Scenario extended;             ///< for those that fail, because timeouts back off
  bool losses_removed = false;   ///< the scenario's own faults that lose messages are outside its fault model
};

/// `set` are the user's overrides, and `requests` is the maximum per client. With `lossy`, the scenario keeps its
/// losses even if it needs reliable links. Throws UserError if the scenario is invalid or cannot be searched.
SearchScenario load_for_search(const std::string& file, const std::vector<std::string>& set, std::uint64_t requests,
                               bool lossy);

}  // namespace conclave

// The options that a scenario's protocols and layers end up with, found without running it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/scenario/scenario.hpp"
#include "tools/sweep/settings/point_settings.hpp"

namespace conclave {

struct DerivedStacks {
  Value document;                       ///< It has only the scenario's `agents`, without any list.
  std::vector<PointSetting> effective;  ///< These are the settings whose condition holds.

  /// Returns null if the option has no effect.
  const PointSetting* find(const std::string& path) const;
};

/// Builds the run in a child process. `stated` is the scenario's document. Without a result, `problem` says why.
std::optional<DerivedStacks> derive_stacks(const Scenario& scenario, const Value& stated, Duration time_limit,
                                           std::string& problem);

}  // namespace conclave

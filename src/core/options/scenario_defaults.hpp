// Defaults of a protocol's options that depend on other groups.
#pragma once

#include <vector>

#include "core/component.hpp"

namespace conclave {

struct ScenarioDefault {
  std::string_view option;
  std::string_view value;
  /// It is asked for each group whose protocol has the option and does not set it. `options` are those of that
  /// protocol, and `agents` is the scenario's list. Both are as the user wrote them, and may be invalid.
  bool (*applies)(const ComponentInfo& protocol, const Value& options, const Value& agents);
};

inline std::vector<ScenarioDefault>& scenario_defaults() {
  static std::vector<ScenarioDefault> all;
  return all;
}

/// Call it before main(). Returns true.
inline bool declare_scenario_default(const ScenarioDefault& added) {
  scenario_defaults().push_back(added);
  return true;
}

}  // namespace conclave

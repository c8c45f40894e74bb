// The checks with which a search finds the warnings of Python code accept the same kinds as a run does.
#pragma once

#include "simulator/scenario/expectations/stated_warnings.hpp"
#include "simulator/scenario/python/python_checks.hpp"

namespace conclave {

/// Returns the options of such a check, which are empty unless the scenario has `expect.warnings`.
inline Value warning_check_options(const Scenario& scenario) {
  Value kinds = Value::list();
  for (const std::string& kind : stated_warning_kinds(expect_in(scenario.resolved).value_or(Expect())))
    kinds.items.push_back(Value::scalar(kind));

  Value options = Value::map();
  if (!kinds.items.empty()) options.set(kExceptedKindsOption, std::move(kinds));
  return options;
}

}  // namespace conclave

// Estimates the CPU time of a run with `network.model: flow`. SimGrid visits the other flows whenever one ends, so the
// time is proportional to the number of messages times the number that are in flight together. A trial run in the
// message model counts both.
#pragma once

#include <optional>
#include <string>

#include "simulator/run/trials/given_scenario.hpp"

namespace conclave {

/// A warning if the scenario uses the flow model and may take more than five minutes for it. `scenario` is what `given`
/// loads with `overrides`.
std::optional<std::string> flow_warning(const GivenScenario& given, Overrides overrides, const Scenario& scenario);

}  // namespace conclave

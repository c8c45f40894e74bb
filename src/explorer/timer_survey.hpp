// Measures the timers of a scenario, from which a search takes the lengths of its faults and of its executions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explorer/search_control.hpp"
#include "explorer/search_scenario.hpp"

namespace conclave {

struct TimerSurvey {
  std::vector<Duration> timeouts;  ///< the distinct lengths of timers, ascending; without those of a few hops
  Duration heal_at{};              ///< leaves faults the time to outlast the timers repeatedly
};

/// Executes the scenario without faults, with all messages lost, and with the first agent of `group` deaf. Returns
/// nothing after an interrupt, or if the time limit ends first. External programs are not surveyed.
std::optional<TimerSurvey> survey_timers(const Scenario& scenario, const std::string& group,
                                         const SearchControl& control);

}  // namespace conclave

// Measures the timers of a scenario, from which a search takes the lengths of its faults and of its executions.
//
// The bugs of ordinary protocols need a message that misses a deadline, a duplicate, or a request after a failover.
// Deviations that select messages by view do not find them, and neither do delays in multiples of the latency if the
// timers are long.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <tuple>
#include <vector>

#include "tools/explorer/deviation.hpp"
#include "tools/explorer/execution/search_scenario.hpp"
#include "tools/explorer/search_control.hpp"

namespace conclave {

struct TimerSurvey {
  std::vector<Duration> timeouts;  ///< the distinct lengths of timers, ascending; without those of a few hops
  Duration heal_at{};              ///< leaves faults the time to outlast the timers repeatedly
  /// The event rate of a long execution without faults; 0 if it falls idle, and nothing for external programs.
  std::optional<double> events_per_s;
  auto members() { return std::tie(timeouts, heal_at, events_per_s); }
};

/// An execution of the survey ended the process. what() is the cause.
struct SurveyCrash : std::runtime_error {
  SurveyCrash(const std::runtime_error& cause, AgentSet deaf, Time latest)
      : runtime_error(cause), cut_off(deaf), at(latest), endless(is_endless(cause)) {}
  AgentSet cut_off;  ///< the agents that received nothing in it
  Time at;           ///< the time of its last input
  bool endless;
};

/// Executes the scenario without faults, with all messages lost, and with all messages to the first agent of `group`
/// lost. Returns nothing after an interrupt, or if the time limit ends first. External programs are not surveyed.
/// Throws SurveyCrash.
std::optional<TimerSurvey> survey_timers(const SearchVariant& searched, const std::string& group,
                                         const SearchControl& control);

}  // namespace conclave

// Faults that outlast the ordinary ones: crashes for good, and outages beyond a lease or a retention time.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explorer/execution/timer_survey.hpp"
#include "explorer/generation/generators.hpp"

namespace conclave {

/// Adds crashes of as many agents as the fault model admits, or of fewer.
std::optional<Schedule> with_permanent_crash(const GeneratorInput& input);
/// From one of its steps on, an agent is down, paused or cut off for longer than one of the long durations.
std::optional<Schedule> draw_long_outage(const GeneratorInput& input);

/// Of the timers, and in the settings of the groups, except for their workloads. `heal_at` is that of the search.
std::vector<LongDuration> long_durations(const Scenario& written, Duration heal_at,
                                         const std::vector<Duration>& timeouts);

struct OutagePlan {
  Duration time{};           ///< that long outages need beyond `heal_at`; 0 if there are none
  std::uint64_t events = 0;  ///< of such an execution without faults, estimated
  std::string excluded{};    ///< the reason why there are none
};
/// For the longest of the durations that periodic timers leave affordable.
OutagePlan plan_outages(const Scenario& written, const std::vector<LongDuration>& durations, const TimerSurvey& timers);

/// The longest time for which the schedule keeps an agent away.
Duration longest_outage(const Schedule& schedule, Time heal_at);

}  // namespace conclave

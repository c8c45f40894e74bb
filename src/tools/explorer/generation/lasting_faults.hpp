// Faults that outlast the ordinary ones: crashes for good, and outages beyond a lease or a retention time.
//
// They have jobs of their own, each of which adds up to 6% to the schedules of a generation. With a `heal_at` of an
// hour for all schedules, every execution would pay for an hour of heartbeats, and a crashed agent leaves few ways to
// disagree. Scaling the protocol's durations down would test another configuration than the user's. The corpus does not
// keep these schedules, so bugs that need a lasting fault and several exact further ones are found slowly.
//
// Some bugs need an agent that returns very late, such as after a retention time of 1 h. No outage exceeds such a
// duration if the scenario sets `heal_at` or has external programs, if there were too few schedules, or if heartbeats
// would take too many events during the outage.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/explorer/execution/timer_survey.hpp"
#include "tools/explorer/generation/generators.hpp"

namespace conclave {

/// Adds crashes of as many agents as the fault model admits, or of fewer.
std::optional<Schedule> with_permanent_crash(const GeneratorInput& input);
/// From one of its steps on, an agent is down, paused or cut off for longer than one of the long durations.
std::optional<Schedule> draw_long_outage(const GeneratorInput& input);

/// Returns the timers and the durations in the groups' settings that exceed half of `heal_at`, which is that of the
/// search. It ignores workloads.
std::vector<LongDuration> long_durations(const Scenario& written, Duration heal_at,
                                         const std::vector<Duration>& timeouts);

struct OutagePlan {
  Duration time{};           ///< the time that long outages need beyond `heal_at`; 0 if there are none
  std::uint64_t events = 0;  ///< the estimated events of such an execution without faults
  std::string excluded{};    ///< the reason why there are none
};
/// Plans outages for the longest of the durations that periodic timers leave affordable.
OutagePlan plan_outages(const Scenario& written, const std::vector<LongDuration>& durations, const TimerSurvey& timers);

/// The longest time for which the schedule keeps an agent away.
Duration longest_outage(const Schedule& schedule, Time heal_at);

}  // namespace conclave

#include "explorer/shrink.hpp"

namespace conclave {

namespace {

constexpr std::uint32_t kContinuations = 100;

}  // namespace

Schedule shrink(ScheduleRunner& runner, Schedule schedule) {
  const Failure failure = *runner.run(schedule).failure;
  const auto still_fails = [&](const Schedule& smaller) {
    const Execution execution = runner.run(smaller);
    return execution.failure && execution.failure->same_as(failure);
  };
  for (bool smaller = true; smaller;) {
    smaller = false;
    for (std::size_t i = schedule.size(); i-- > 0;) {
      Schedule without = schedule;
      without.erase(without.begin() + static_cast<std::ptrdiff_t>(i));
      if (!still_fails(without)) continue;
      schedule = std::move(without);
      smaller = true;
    }
  }
  for (Deviation& deviation : schedule) {
    for (std::uint32_t i = 0; i < runner.scenario().roster.size(); i++) {
      const AgentSet before = deviation.others;
      deviation.others &= ~only(agent(i));
      if (deviation.others != before && (deviation.others == 0 || !still_fails(schedule))) deviation.others = before;
    }
  }
  return schedule;
}

std::optional<NoReturn> point_of_no_return(ScheduleRunner& runner, const Schedule& schedule) {
  const Execution whole = runner.run(schedule);
  std::optional<Time> last_good;
  std::uint32_t good_number = 0;
  for (const Time moment : whole.moments) {
    // Faults end just behind it: what it does to the messages of this moment still counts.
    std::uint32_t failed = 0;
    while (failed < kContinuations) {
      const Execution execution = runner.run_until(schedule, moment + Duration(1), failed);
      if (!execution.failure || execution.failure->check != whole.failure->check) break;
      failed++;
    }
    if (failed == kContinuations) return NoReturn{moment, last_good, good_number, kContinuations};
    last_good = moment;
    good_number = failed;
  }
  return std::nullopt;
}

}  // namespace conclave

#include "explorer/shrink.hpp"

#include <algorithm>

namespace conclave {

namespace {

constexpr std::uint32_t kHalvings = 6;

/// Halves the period of a fault that only time limits. Returns whether it is one.
bool halve(Deviation& deviation, Time heal_at) {
  const bool of_link = deviation.of_link() && deviation.view.any() && (deviation.at != kStartOfRun || !deviation.kind);
  const Duration length = of_link ? std::min(deviation.until, heal_at) - deviation.at : deviation.by;
  if ((!of_link && !deviation.timed()) || length < std::chrono::milliseconds(2)) return false;
  const Duration half = std::chrono::floor<std::chrono::milliseconds>(length / 2);
  of_link ? static_cast<void>(deviation.until = deviation.at + half) : static_cast<void>(deviation.by = half);
  return true;
}

}  // namespace

void shrink(ScheduleRunner& runner, Counterexample& found) {
  const std::optional<Failure> failure = runner.run(found.schedule).failure;
  if (!failure) return;  // an external program that is not deterministic
  const auto accept = [&](const Schedule& smaller) {
    const Execution execution = runner.run(smaller);
    if (!execution.failure || !execution.failure->same_as(*failure)) return false;
    found.schedule = smaller;
    found.detail = execution.failure->verdict.detail;
    found.cut_at = execution.cut_at;
    found.stop_at = execution.stop_at;
    return true;
  };
  const auto remove_needless = [&] {
    for (bool smaller = true; smaller;) {
      smaller = false;
      for (std::size_t i = found.schedule.size(); i-- > 0;) {
        Schedule without = found.schedule;
        without.erase(without.begin() + static_cast<std::ptrdiff_t>(i));
        smaller = accept(without) || smaller;
      }
    }
  };
  remove_needless();
  for (std::size_t position = 0; position < found.schedule.size(); position++) {
    for (std::uint32_t i = 0; i < runner.scenario().roster.size(); i++) {
      Schedule narrower = found.schedule;
      AgentSet& others = narrower[position].others;
      if ((others & only(agent(i))) == 0 || others == only(agent(i))) continue;
      others &= ~only(agent(i));
      accept(narrower);
    }
    for (std::uint32_t i = 0; i < kHalvings; i++) {
      Schedule shorter = found.schedule;
      if (!halve(shorter[position], Time(runner.scenario().heal_at)) || !accept(shorter)) break;
    }
  }
  remove_needless();  // a narrower fault can leave another without a purpose
}

}  // namespace conclave

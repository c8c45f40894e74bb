#include "explorer/search_control.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "process/interrupt.hpp"
#include "process/jobs.hpp"

namespace conclave {

std::string crash_of(const Workers::Ended& ended) {
  return ended.crash.empty() && ended.output.empty() ? "exit code 0 in the middle of an execution" : ended.crash;
}

SearchControl::SearchControl(const ExplorationMonitor& monitor, std::uint64_t limit_s)
    : monitor_(monitor), limit_s_(static_cast<double>(limit_s)) {}

bool SearchControl::should_stop(double grace_s) const {
  return interrupt_asked || past_limit(grace_s);
}

Duration SearchControl::time_left(double grace_s) const {
  if (limit_s_ == 0) return kNoTimeLimit;
  const std::chrono::duration<double> left(limit_s_ + grace_s - elapsed_s());
  return std::max(std::chrono::duration_cast<Duration>(left), Duration(1));
}

std::optional<std::string> SearchControl::in_child(const Workers::Job& job, double grace_s) const {
  if (interrupt_asked) return std::nullopt;
  Workers child(1, kNoTimeLimit);
  child.start(0, job);
  std::optional<double> interrupted_s;
  while (!past_limit(grace_s) && !(interrupted_s && elapsed_s() >= *interrupted_s + grace_s)) {
    for (Workers::Ended& ended : child.wait()) {
      const std::string crash = crash_of(ended);
      if (crash.empty()) return std::move(ended.output);
      if (interrupt_asked) return std::nullopt;
      throw std::runtime_error(crash);
    }
    monitor_.progress(*schedules_);
    if (interrupt_asked && !interrupted_s) {
      interrupted_s = elapsed_s();
      child.interrupt();
    }
  }
  return std::nullopt;
}

}  // namespace conclave

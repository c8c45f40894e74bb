#include "tools/explorer/search_control.hpp"

#include <fmt/format.h>

#include <stdexcept>
#include <utility>

#include "core/text/wording.hpp"
#include "simulator/process/interrupt.hpp"

namespace conclave {

std::string first_violation_text(const FirstViolation& violation) {
  const std::string when =
      violation.schedules ? "after " + counted(*violation.schedules, "schedule") : "without a search";
  return fmt::format(
      "`{}` is violated {}: {}\nshrinking the counterexample; Ctrl-C ends this early and still saves it\n",
      violation.check, when, violation.text);
}

std::string crash_of(const Workers::Ended& ended) {
  return ended.crash.empty() && ended.output.empty() ? "exit code 0 in the middle of an execution" : ended.crash;
}

SearchControl::SearchControl(const ExplorationMonitor& monitor, std::uint64_t limit_s)
    : monitor_(monitor), limit_s_(static_cast<double>(limit_s)) {}

void SearchControl::limit_steps(std::uint64_t cpu_s, const Roster& roster) {
  step_limit_s_ = static_cast<double>(cpu_s);
  roster_ = roster;
}

bool SearchControl::should_stop(double grace_s) const {
  if (interrupt_asked && *interrupted_s_ == 0) *interrupted_s_ = elapsed_s();
  const auto is_past = [&](double stop_s) { return stop_s > 0 && elapsed_s() >= stop_s + grace_s; };
  return is_past(limit_s_) || is_past(*interrupted_s_);
}

std::optional<std::string> SearchControl::output_of(const Workers::Job& job, double grace_s,
                                                    Duration time_limit) const {
  if (should_stop(grace_s)) return std::nullopt;

  const bool watched = step_limit_s_ > 0;
  StepWatch watch;
  Workers child(1, time_limit);
  child.start(0, [&] {
    if (watched) watch.attach();
    return job();
  });

  for (; !should_stop(grace_s) || (watched && !watch.has_moved_on()); monitor_.progress(*schedules_)) {
    for (Workers::Ended& ended : child.wait()) {
      if (const std::optional<std::string> endless = watch.report(roster_)) throw EndlessExecution(*endless);
      if (ended.timed_out) return std::nullopt;
      if (crash_of(ended).empty()) return std::move(ended.output);
      if (interrupt_asked) return std::nullopt;
      throw std::runtime_error(crash_of(ended));
    }
    watch.check(elapsed_s(), step_limit_s_);
  }
  return std::nullopt;
}

}  // namespace conclave

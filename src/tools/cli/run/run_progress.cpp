#include "tools/cli/run/run_progress.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "core/units.hpp"
#include "simulator/engine/system/poll_pace.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/scenario/planned_times.hpp"
#include "tools/cli/out_of_memory.hpp"

namespace conclave {

namespace {

/// Most windows end sooner than this, and the results then cover the same period for all agents.
bool is_interrupt_overdue() {
  return time_since_interrupt() > std::chrono::milliseconds(250);
}

std::string wall_time_estimate(double time_s) {
  if (time_s < 100) return fmt::format("{:.0f} s", time_s);
  return time_s < 6000 ? fmt::format("{:.0f} min", time_s / 60) : fmt::format("{:.1f} h", time_s / 3600);
}

}  // namespace

RunProgressLine::RunProgressLine(const Scenario& scenario, const PreparedRun& run, RunOptions& options)
    : forecast_{std::min(end_of_plan(scenario, run.estimate()), Time(scenario.stop_at)), Time(scenario.stop_at)},
      solver_notice_(line_),
      memory_notice_(run, line_) {
  // SimGrid has installed its own handlers by now.
  hear_interrupts();
  report_out_of_memory_on_terminate();

  PollPace::entries = 1;
  PollPace::interrupt = &interrupt_asked;
  PollPace::is_overdue = is_interrupt_overdue;

  options.end_forecast = this;
  options.poll = [this](Time now) {
    poll(now);
    return interrupt_asked.load();
  };
}

RunProgressLine::~RunProgressLine() {
  clear();
  PollPace::entries = PollPace::kUsualEntries;
  PollPace::interrupt = nullptr;
}

void RunProgressLine::poll(Time now) {
  constexpr double kLogSeconds = 30, kSlowPollSeconds = 0.01;
  constexpr std::uint64_t kEntriesMost = 128;  // steps can become slow at any time
  const double elapsed_s = line_.seconds();
  PollPace::entries = elapsed_s - polled_s_ > kSlowPollSeconds ? 1 : std::min(2 * PollPace::entries, kEntriesMost);
  polled_s_ = elapsed_s;
  memory_notice_.poll(now, elapsed_s);

  if (line_.has_terminal()) return line_.show([&] { return status(now); });
  if (elapsed_s < logged_s_ + kLogSeconds) return;
  logged_s_ = elapsed_s;
  // A closed standard error must not end the run, so the result is ignored.
  static_cast<void>(std::fputs(fmt::format("conclave: {}\n", status(now)).c_str(), stderr));
}

std::string RunProgressLine::status(Time now) const {
  const bool is_planned = now < forecast_.planned;
  const Time goal = std::max(now, is_planned ? forecast_.planned : forecast_.awaited);
  std::string line = fmt::format("{} of {} {} simulated", rounded(now - kStartOfRun), is_planned ? "at least" : "up to",
                                 rounded(goal - kStartOfRun));
  if (now == kStartOfRun) return line;
  const double share = seconds(now) / seconds(goal);
  return fmt::format("{} ({:.0f}%); {} more at this rate", line, 100 * share,
                     wall_time_estimate(polled_s_ * (1 - share) / share));
}

}  // namespace conclave

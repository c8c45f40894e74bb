// The time limit and the progress of an exploration, shared by all of its processes.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>

#include "core/time.hpp"
#include "simulator/process/jobs.hpp"
#include "simulator/process/transfer.hpp"
#include "tools/explorer/execution/step_watch.hpp"
#include "tools/explorer/shared_memory.hpp"

namespace conclave {

/// A failed check, as it is known before shrinking.
struct FirstViolation {
  std::string check;
  std::string text;                        ///< the check's verdict, as the console shows it
  std::optional<std::uint64_t> schedules;  ///< the schedules so far; nothing if the scenario fails as it is written
};

/// Returns two lines: the violation, and what an interrupt does from now on.
std::string first_violation_text(const FirstViolation& violation);

struct ExplorationMonitor {
  std::function<double()> elapsed_s;            ///< the time since the command began; also called in child processes
  std::function<void(std::uint64_t)> progress;  ///< called several times per second with the number of schedules
  /// Called once before a violation is shrunk, which can take much longer than the search. It may be empty.
  std::function<void(const FirstViolation&)> violation{};
};

/// Why a child process gave no result; empty if it gave one. Every job of an exploration returns some text.
std::string crash_of(const Workers::Ended& ended);

class SearchControl {
 public:
  /// A limit of 0 means no limit. Borrows the monitor.
  SearchControl(const ExplorationMonitor& monitor, std::uint64_t limit_s);

  /// From now on, a child is ended once one step has used this much CPU time. The roster names its agents.
  void limit_steps(std::uint64_t cpu_s, const Roster& roster);
  double step_limit_s() const { return step_limit_s_; }

  double elapsed_s() const { return monitor_.elapsed_s(); }
  /// True once `grace_s` has passed since the time limit or an interrupt.
  bool should_stop(double grace_s = 0) const;
  /// The time limit, or 0 if there is none.
  double limit_s() const { return limit_s_; }
  void show_progress(std::uint64_t count) const { monitor_.progress(count); }
  void show_violation(const FirstViolation& violation) const {
    if (monitor_.violation) monitor_.violation(violation);
  }
  /// The number of schedules that all processes have executed so far.
  std::atomic<std::uint64_t>& schedules() const { return *schedules_; }

  /// Returns the job's result from a child process. Kills the child if it outlasts should_stop() or `time_limit`, and
  /// then returns nothing. Throws std::runtime_error if it crashes or throws. After limit_steps(), should_stop() lets a
  /// running step finish, and a step that never finishes gives EndlessExecution.
  template <class Job, class Result = std::invoke_result_t<Job>>
  std::optional<Result> in_child(const Job& job, double grace_s, Duration time_limit = kNoTimeLimit) const {
    const std::optional<std::string> bytes = output_of([&] { return to_transferred(job()); }, grace_s, time_limit);
    return bytes ? std::optional<Result>(from_transferred<Result>(*bytes)) : std::nullopt;
  }
  /// Like in_child(), for a job that returns an optional value. It also returns nothing after a crash.
  template <class Job>
  std::invoke_result_t<Job> try_in_child(const Job& job, double grace_s, Duration time_limit) const try {
    return in_child(job, grace_s, time_limit).value_or(std::nullopt);
  } catch (const std::runtime_error&) {
    return std::nullopt;
  }

 private:
  std::optional<std::string> output_of(const Workers::Job& job, double grace_s, Duration time_limit) const;

  const ExplorationMonitor& monitor_;
  const double limit_s_;
  double step_limit_s_ = 0;  ///< 0 for none
  Roster roster_;
  SharedMemory<std::atomic<std::uint64_t>> schedules_;
  SharedMemory<std::atomic<double>> interrupted_s_;  ///< 0 until a process has noticed an interrupt
};

}  // namespace conclave

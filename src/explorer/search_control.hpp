// The time limit and the progress of an exploration, shared by all of its processes.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "core/time.hpp"
#include "explorer/shared_memory.hpp"
#include "process/workers.hpp"

namespace conclave {

struct ExplorationMonitor {
  std::function<double()> elapsed_s;            ///< since the command began; also called in child processes
  std::function<void(std::uint64_t)> progress;  ///< called several times per second with the number of schedules
};

/// Why a child process gave no result; empty if it gave one. Every job of an exploration returns some text.
std::string crash_of(const Workers::Ended& ended);

class SearchControl {
 public:
  /// A limit of 0 is none. Borrows the monitor.
  SearchControl(const ExplorationMonitor& monitor, std::uint64_t limit_s);

  double elapsed_s() const { return monitor_.elapsed_s(); }
  /// True after an interrupt, and from `grace_s` after the time limit on.
  bool should_stop(double grace_s = 0) const;
  /// Until `grace_s` after the time limit, and at least 1 ns; kNoTimeLimit without one.
  Duration time_left(double grace_s) const;
  /// 0 for none.
  double limit_s() const { return limit_s_; }
  void show_progress(std::uint64_t count) const { monitor_.progress(count); }
  /// Executed so far, in any process.
  std::atomic<std::uint64_t>& schedules() const { return *schedules_; }

  /// Runs the job in a child process and forwards interrupts to it. Kills it if it outlasts the time limit or an
  /// interrupt by `grace_s`, and then returns nothing. Throws std::runtime_error if it crashes or throws.
  std::optional<std::string> in_child(const Workers::Job& job, double grace_s) const;

 private:
  bool past_limit(double grace_s) const { return limit_s_ > 0 && elapsed_s() >= limit_s_ + grace_s; }

  const ExplorationMonitor& monitor_;
  const double limit_s_;
  SharedMemory<std::atomic<std::uint64_t>> schedules_;
};

}  // namespace conclave

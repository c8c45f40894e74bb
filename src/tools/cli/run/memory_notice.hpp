// Tells the user once that a run has passed 1 GB of memory, and what its traffic consists of. The memory is measured,
// so the notice also covers users' protocols, and growth that no estimate foresees.
#pragma once

#include "simulator/engine/prepared_run.hpp"
#include "tools/cli/progress.hpp"

namespace conclave {

class MemoryNotice {
 public:
  /// Borrows both. It clears `line` before it prints the notice.
  MemoryNotice(const PreparedRun& run, Progress& line) : run_(run), line_(line) {}

  /// Calls measure() at most 20 times a second. `elapsed_s` is the wall time of the run so far.
  void poll(Time now, double elapsed_s) {
    constexpr double kPeriodSeconds = 0.05;
    if (elapsed_s < measured_s_ + kPeriodSeconds) return;
    measured_s_ = elapsed_s;
    measure(now);
  }
  /// Prints the notice if it is due. Requires that no agent is running.
  void measure(Time now);

 private:
  const PreparedRun& run_;
  Progress& line_;
  double measured_s_ = 0;
  bool is_printed_ = false;
};

}  // namespace conclave

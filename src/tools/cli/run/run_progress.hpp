// Shows how far one run is, and lets Ctrl-C end it promptly.
#pragma once

#include <string>

#include "simulator/engine/run.hpp"
#include "simulator/run/judge/decided_end.hpp"
#include "tools/cli/progress.hpp"
#include "tools/cli/run/memory_notice.hpp"
#include "tools/cli/run/solver_notice.hpp"

namespace conclave {

class RunProgressLine final : public EndForecastReader {
 public:
  /// Adds itself to the options, and takes over the interrupts from SimGrid. Only one may exist at a time.
  RunProgressLine(const Scenario& scenario, const PreparedRun& run, RunOptions& options);
  RunProgressLine(const RunProgressLine&) = delete;
  RunProgressLine& operator=(const RunProgressLine&) = delete;
  ~RunProgressLine();

  void note_forecast(const EndForecast& forecast) override { forecast_ = forecast; }

  /// Measures the memory a last time, and takes the line away from the terminal.
  void finish(Time end) {
    memory_notice_.measure(end);
    clear();
  }

 private:
  void clear() {
    line_.clear();
    SolverNotice::stop();
  }
  void poll(Time now);
  std::string status(Time now) const;

  Progress line_{std::chrono::seconds(1)};
  EndForecast forecast_;
  SolverNotice solver_notice_;
  MemoryNotice memory_notice_;
  double polled_s_ = 0;
  double logged_s_ = 0;
};

}  // namespace conclave

// The simulator's side of a measurement: one scenario, through the library.
#pragma once

#include <filesystem>
#include <string>

#include "performance/bench/bench.hpp"
#include "simulator/engine/run.hpp"

namespace conclave::bench {

struct Played {
  double loading_seconds = 0;  ///< from the text to a platform that is ready to run
  double loop_seconds = 0;     ///< perform_run: the event loop with checkers and outcomes, as in `conclave run`
  RunResult result;

  Measurement messages() const { return {loop_seconds, static_cast<double>(result.metrics.messages_delivered)}; }
};

/// Runs a scenario of the given YAML body, to which title, seed and stop_at are added, under the checkers that it
/// names. Writes a trace if `trace` is not empty. Throws std::runtime_error on any error and when a check fails.
/// With CaseState::program the result is empty, and CaseState::last_command has the measurement.
Played play(const std::string& yaml, const std::filesystem::path& trace = {}, unsigned threads = 1,
            bool measures_waits = true);

}  // namespace conclave::bench

// Running a program and reading what it prints.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "performance/bench/bench.hpp"

namespace conclave::bench {

/// Of the one case that this process measures.
struct CaseState {
  std::string program;       ///< if set, it replaces CONCLAVE_PROGRAM in commands, and the library in play()
  Measurement last_command;  ///< of `conclave`
  double events = 0;         ///< of the last simulation
};
CaseState& case_state();

/// Arrivals, losses, timers, requests and computations: the events that the metrics of every release count.
double events_in(const nlohmann::ordered_json& metrics);

/// The standard output of the program. Throws std::runtime_error when it does not end with exit code 0.
std::string output_of(const std::vector<std::string>& arguments);

/// The CPU time and the peak memory of the program, with the processes that it starts. Throws as output_of() does.
/// Its standard output goes to `output`, unless that is null.
Measurement cpu_time_of(const std::vector<std::string>& arguments, std::string* output = nullptr);

/// A whole `conclave run` of a scenario in tests/performance/bench/scenarios, on one thread and without a trace.
/// The work is the number of delivered messages. A failed check fails the row.
Measurement messages_of_run(std::string_view scenario, const std::vector<std::string>& settings = {});

}  // namespace conclave::bench

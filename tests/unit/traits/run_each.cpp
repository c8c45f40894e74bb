// Runs the scenario on each line of standard input, and answers with one line: the object of `conclave run --json`, or
// {"error": TEXT}. A run then costs a fork instead of the start of a process.

#include <iostream>
#include <string>

#include "run/experiment.hpp"

int main() {
  for (std::string line; std::getline(std::cin, line);) {
    const conclave::Experiment experiment = conclave::Experiment::from_text(line).time_limit(std::chrono::minutes(2));
    nlohmann::json answer;
    try {
      answer = experiment.run().all;
    } catch (const conclave::ExperimentError& error) {
      answer = {{"error", error.what()}};
    }
    std::cout << answer.dump() << '\n' << std::flush;
  }
}

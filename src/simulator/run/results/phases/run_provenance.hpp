// The last phase of a run's results: where they are stored, and how the run can be repeated.
#pragma once

#include <string>
#include <vector>

#include "simulator/trace/results/input_copy.hpp"

namespace conclave {

struct RunProvenance {
  std::string scenario_hash{};  ///< of scenario.yaml
  std::vector<InputCopy> input_copies{};
  std::string folder{};   ///< where the results are
  std::string command{};  ///< that repeats the run
  double wall_time_s = 0;
};

}  // namespace conclave

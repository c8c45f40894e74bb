// conclave run FILE --seeds N: one scenario for many seeds, in child processes, and what they have in common.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "run/given_scenario.hpp"

namespace conclave {

struct SeedsCommand {
  std::string file;
  std::vector<std::string> set;
  bool swarm = false;
  bool json = false;
  std::uint64_t first = 0;
  std::uint64_t count = 0;
  unsigned jobs = 1;
};

/// Requires a scenario that loads without error. Returns the exit code.
int run_seeds(const SeedsCommand& command, const GivenScenario& given);

}  // namespace conclave

// conclave run FILE --seeds N: one scenario for many seeds, in child processes, and what they have in common.
#pragma once

#include <cstdint>

#include "core/time.hpp"
#include "simulator/run/judge/expectations.hpp"
#include "simulator/run/trials/given_scenario.hpp"
#include "tools/cli/verdict_counts.hpp"

namespace conclave {

struct SeedsCommand {
  SeededScenario scenario;
  bool json = false;
  bool verbose = false;
  bool quiet = false;
  RequiredExpectations required = RequiredExpectations::none;
  std::uint64_t first = 0;
  std::uint64_t count = 0;
  unsigned jobs = 1;
  Duration time_limit{};  ///< The limit applies to each run.
};

/// Requires a scenario that loads without error. Returns the exit code.
int run_seeds(const SeedsCommand& command, const GivenScenario& given);

}  // namespace conclave

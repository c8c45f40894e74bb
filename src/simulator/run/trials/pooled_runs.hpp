// Runs as the jobs of a ForkServerPool. Small runs share a process, unless they need a fresh one.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "simulator/process/fork_server.hpp"
#include "simulator/scenario/load.hpp"

namespace conclave {

/// `job` does the run with a number. It must pass its scenario through admit_to_process().
ForkServerPool::Work pooled_runs(std::function<std::string(std::size_t)> job, std::chrono::nanoseconds time_limit,
                                 std::uint64_t memory_limit_bytes = 0);

/// Returns its argument. Throws, so that the pool repeats the job, if the scenario needs a fresh process and this one
/// has done other runs.
Loaded admit_to_process(Loaded loaded);

}  // namespace conclave

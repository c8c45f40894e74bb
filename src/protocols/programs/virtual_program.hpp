// A program in simulated time: its clocks, sleeps, timeouts and random numbers are the simulator's. One of its threads
// runs at a time, until it waits. This works on Linux for x86-64, through ptrace and a filter of system calls, and
// needs no change of the program.
//
// CLOCK_MONOTONIC and CLOCK_BOOTTIME read the agent's monotonic clock, which starts at 1000 s. Sleeps and timeouts
// follow it. CLOCK_REALTIME, `gettimeofday` and `time` read its wall clock. A step of that clock shortens or extends a
// wait for an absolute time. Time would never pass for a program that polls for input without blocking, so after many
// polls in a row each further one waits for up to 5 ms.
//
// So that a run can be reproduced, the seed determines each node's process and thread IDs, and its bytes from
// `getrandom`, /dev/random and /dev/urandom. Up to 100 nodes start in different milliseconds, so generators that are
// seeded from the clock differ.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "protocols/programs/program.hpp"

namespace conclave {

/// Whether this machine lets a program be put into simulated time.
bool can_simulate_time();

/// Starts a program in simulated time. Requires can_simulate_time(). Throws UserError if it cannot be started.
std::unique_ptr<Program> start_virtual_program(const ProgramCommand& command);

}  // namespace conclave

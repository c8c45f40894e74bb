// A program in simulated time: its clocks, sleeps, timeouts and random numbers are the simulator's. One of its threads
// runs at a time, until it waits. This works on Linux for x86-64, through ptrace and a filter of system calls, and
// needs no change of the program.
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

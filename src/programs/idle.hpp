// Whether a process has nothing left to do, as far as that can be seen from outside.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <vector>

namespace conclave {

/// A process and all that it has started.
std::vector<pid_t> process_tree(pid_t root);

/// The CPU time of a process and its descendants, including those that it has waited for.
std::chrono::nanoseconds cpu_time(pid_t root);

/// The letter that the system has for what a thread does: R runs, S sleeps, Z is over; 0 if there is none.
char thread_state(pid_t thread);
/// Calls waitpid for a process that was killed until it is gone, and for its threads if they are traced.
void see_off(pid_t process);

/// If all threads of the process and of those that it has started wait for something: a number that changes as soon as
/// one of them has done anything. Equal numbers in a row mean idle. 0 if one of them runs.
std::uint64_t sleeping(pid_t root);

}  // namespace conclave

// Finds out whether a process is idle, as far as that can be seen from outside.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <vector>

namespace conclave {

/// Returns a process and all its descendants.
std::vector<pid_t> process_tree(pid_t root);

/// The CPU time of a process and its descendants, including those that it has waited for.
std::chrono::nanoseconds cpu_time(pid_t root);

/// The kernel's letter for a thread's state, such as R (running), S (sleeping) or Z (zombie); 0 if it does not exist.
char thread_state(pid_t thread);
/// Calls waitpid for a process that was killed until it is gone, and for its threads if they are traced.
void reap_killed(pid_t process);

/// Returns 0 if a thread of the process or of its descendants runs. Otherwise it returns a number that changes as soon
/// as one of them has done anything, so equal numbers in a row mean that all are idle.
std::uint64_t idle_stamp(pid_t root);

}  // namespace conclave

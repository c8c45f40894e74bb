// The least memory of groups that vote all-to-all. It grows with the square of their size, and the system kills a
// process that exhausts the memory without saying why.
#pragma once

#include <cstdint>

#include "core/roster.hpp"

namespace conclave {

/// Counts one bit for each pair of replicas in each phase of a decision. Protocols can need many times as much.
std::uint64_t least_voting_bytes(const Roster& roster);

/// Returns the free memory in bytes, within the limits of a container and of `ulimit -v`.
std::uint64_t free_memory();

}  // namespace conclave

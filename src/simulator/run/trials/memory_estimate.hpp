// The least memory of groups that vote all-to-all. It grows with the square of their size, and the system kills a
// process that exhausts the memory without saying why.
#pragma once

#include <cstdint>

#include "core/roster.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Counts one bit for each pair of replicas in each phase of a decision. Protocols can need many times as much.
std::uint64_t least_voting_bytes(const Roster& roster);

/// Counts the TCP connections that the votes of one phase certainly need. Without faults, they need none.
std::uint64_t least_connection_bytes(const Scenario& scenario);

/// Returns the memory that this process occupies now, in bytes; 0 if the system does not say.
std::uint64_t resident_memory();

/// Returns the free memory in bytes, within the limits of a container and of `ulimit -v`.
std::uint64_t free_memory();

}  // namespace conclave

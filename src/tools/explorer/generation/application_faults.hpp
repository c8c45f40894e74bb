// Faults at the system calls of ordinary programs: a kill between two changes to files, a power failure after them, and
// a short read of a stream.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "tools/explorer/generation/generators.hpp"

namespace conclave {

/// Lists a short kill after each write of the execution. Each pair of consecutive source lines has its turn before any
/// has a second one, so a loop of many writes hides no other code.
std::vector<Deviation> single_kills_at_writes(const Execution& execution, const Adversary& adversary, Duration hop);

/// Lists a short power failure that keeps no unsynced write, for each step that one of the `kills` interrupts. It comes
/// a hop later, when the application has acknowledged the write.
std::vector<Deviation> power_failures_after_writes(std::span<const Deviation> kills, const Adversary& adversary,
                                                   Duration hop);

/// Adds a kill of any length after a write of the parent, which may belong to a retry or a recovery.
std::optional<Schedule> with_kill_at_write(const GeneratorInput& input);

/// Adds a kill at a write that follows the restart from the parent's last kill at a write. It prefers the first instant
/// with such writes, where a recovery usually is.
std::optional<Schedule> with_kill_after_restart(const GeneratorInput& input);

/// Lets all agents send their streams in small segments.
std::optional<Schedule> with_segmentation(const GeneratorInput& input);

}  // namespace conclave

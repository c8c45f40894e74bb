// A job in a process of its own: SimGrid's engine is one per process.
#pragma once

#include <optional>
#include <string>

#include "process/workers.hpp"

namespace conclave {

/// What the job returns; nothing if it was interrupted before it could. Throws std::runtime_error with what went wrong
/// there. Requires hear_interrupts().
std::optional<std::string> in_child(const Workers::Job& job);

}  // namespace conclave

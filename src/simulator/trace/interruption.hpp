// The request to stop, for the loops that read traces. process/interrupt.hpp connects it to signals.
#pragma once

#include <atomic>

#include "core/user_error.hpp"

namespace conclave {

inline std::atomic<bool> interrupt_asked = false;

/// Ends a command that has nothing to save. The exception removes its temporary files on the way.
inline void throw_if_interrupted() {
  if (interrupt_asked) throw UserError("interrupted");
}

}  // namespace conclave

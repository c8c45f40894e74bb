// The signal on which an embedded interpreter prints the stack of its running code to standard error.
#pragma once

#include <csignal>

namespace conclave {

/// The signal has a handler only once an interpreter has started.
inline int interpreter_stack_signal() {
  constexpr int kOffset = 6;
  return SIGRTMIN + kOffset;
}

}  // namespace conclave

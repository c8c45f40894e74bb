// Tells the parts of a process that reexecute() has started it, without the means to start another.
#pragma once

namespace conclave {

/// Reexecution::take() sets it.
inline bool is_reexecuted = false;

}  // namespace conclave

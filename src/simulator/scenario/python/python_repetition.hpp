// Lets a search repeat an execution in which applications have shared memory by mistake.
#pragma once

namespace conclave {

/// Call it after an execution of a search. To save time, applications share the packages that no earlier execution has
/// changed. It returns true if this execution has changed one, which they will not share again. The module `python`
/// sets this pointer when it begins an execution.
inline bool (*python_needs_repetition)() = nullptr;

}  // namespace conclave

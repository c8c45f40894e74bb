// Counts the inputs of each Python component during an execution. `conclave/_components/_reached.py` finds the methods
// that they stand for, and reports the code that never ran.
#pragma once

#include <string_view>

#include "core/protocol.hpp"

namespace conclave::python {

struct Component;

// No kind of message has parentheses in its name.
inline constexpr std::string_view kTimerHook = "on_timer()", kWorkHook = "on_work()", kConcludeHook = "conclude()";

/// `input` is the name of a kind of message or event, or of a hook. It must outlive the execution.
void count_input(const Component& component, std::string_view input);
/// Counts a start, a restart or a request, and ignores other inputs.
void count_hook(const Component& component, const Input& input);

}  // namespace conclave::python

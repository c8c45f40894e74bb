// Forgeries: Byzantine agents alter one field of a kind of message, at any depth. This tests what receivers validate.
//
// A value within a field of a message in Python has its position in the trace's order. The positions come from a sample
// of each kind of message, and of a long field only the first 16 and the last 16 are altered. An alteration names no
// method, so it applies to that position in the remote calls of all methods.
#pragma once

#include <optional>
#include <vector>

#include "tools/explorer/generation/generators.hpp"

namespace conclave {

/// Forges one of the messages of the parent's execution. Returns nothing if no agent that may be Byzantine sent any.
std::optional<Schedule> with_forgery(const GeneratorInput& input);

/// Returns a copy of the parent for each false value in each field of the point's kind of message. Returns none if the
/// sender may not be Byzantine, or the parent has no room for a deviation.
std::vector<Schedule> each_forgery(const Schedule& parent, const InjectionPoint& point, const Roster& roster,
                                   const Adversary& adversary);

}  // namespace conclave

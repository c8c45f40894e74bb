// The hint for a task that is given as a time. Tasks are amounts of work, because their time depends on the host.
#pragma once

#include <string>

#include "simulator/scenario/scenario.hpp"
#include "simulator/scenario/schema/key_homes.hpp"

namespace conclave {

/// Returns a hint with the entry that takes the written time on the workers' hosts. It is empty unless the error is
/// about such a time in this home.
std::string task_time_hint(const Diagnostic& error, const Value& document, const KeyHome& home,
                           const Platform& platform);

}  // namespace conclave

// `conclave new scenario FAMILY` and `conclave new sweep FILE`: short, commented files to begin a study with.
#pragma once

#include "tools/cli/command.hpp"

namespace conclave {

/// Adds both commands below `new`.
void add_new_inputs(const Command& parent);

}  // namespace conclave

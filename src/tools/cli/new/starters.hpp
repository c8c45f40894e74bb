// Chooses among the complete inputs that `conclave new` writes and `conclave explain` shows.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/params.hpp"
#include "simulator/scenario/schema/example_inputs.hpp"

namespace conclave {

/// The families, and then the protocols, that have a first scenario of their own name.
std::vector<std::string> starter_names();

/// The scenario of a protocol or layer, or else the first one that has it in a stack. Empty if there is none.
std::string starter_with_component(const std::string& component);

/// The shortest input with a map of this table, preferably under `section`. If `key` is given, the map has it.
/// Empty if there is none.
std::string example_input(const ParamTable& table, std::string_view section, std::string_view key = {});

/// Returns the shipped platforms, as `platform.file` names them.
std::vector<std::string> shipped_platforms();

}  // namespace conclave

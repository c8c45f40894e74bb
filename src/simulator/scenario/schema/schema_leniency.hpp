// The tables of options describe a complete scenario of built-in components, in its usual spelling. These functions
// widen the resulting JSON Schema to everything that the loader accepts.
#pragma once

#include <nlohmann/json_fwd.hpp>

namespace conclave {

/// Any scalar is a text, a number may be quoted, a map without required keys may be empty, and spaces may precede a
/// unit.
void allow_loader_spellings(nlohmann::ordered_json& schema);

/// With `include`, required keys may come from other files. With `include` or `python`, components may have any name.
/// Without them the schema stays as strict as it was.
void allow_includes_and_python(nlohmann::ordered_json& scenario_schema);

}  // namespace conclave

// Tells the YAML files of other tools from scenarios, including broken ones.
#pragma once

#include <string>

namespace conclave {

/// True only if the text has top-level keys, at most half of them resemble a scenario's, and none resembles one that
/// defines a scenario or a sweep. Any other text counts as a scenario, so that its errors are reported.
bool is_foreign_yaml(const std::string& text);

}  // namespace conclave

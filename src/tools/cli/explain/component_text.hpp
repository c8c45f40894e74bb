// A component's traits and options, for people and as JSON.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/component.hpp"

namespace conclave {

/// The declared traits, each as a label and a text.
std::vector<std::pair<std::string_view, std::string>> trait_texts(const ComponentInfo& component);

/// An element of the array that `conclave explain --json` prints.
nlohmann::ordered_json component_value(const ComponentInfo& component);

/// Breaks a text into lines that fit a terminal, each indented by two blanks.
std::string paragraph(std::string_view text);

}  // namespace conclave

// The complete inputs in docs/templates/starters/, which `conclave new` writes, and `conclave explain` and errors show.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/value.hpp"

namespace conclave {

/// The text of `NAME.yaml`, for a family, a protocol or `sweep`. Empty if there is none.
std::string starter_text(std::string_view name);

struct ExampleInput {
  std::string text;
  Value document;

  bool is_sweep() const { return document.find("scenario") != nullptr; }
};

/// The documents of sections.yaml, in its order. There are none if the shipped files are missing.
const std::vector<ExampleInput>& example_inputs();

/// The names in the stacks of a scenario's document.
std::set<std::string> stacked_names(const Value& document);

/// The families of the protocols and layers that a scenario's document names, and `any`.
std::set<std::string> families_in_use(const Value& document);

/// The names in a text, such as `stop_at` and `us-east-1`. Numbers and quantities are left out.
std::set<std::string> names_in_text(std::string_view text);

}  // namespace conclave

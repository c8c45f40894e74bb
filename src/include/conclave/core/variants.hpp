// Which components are copies that `conclave new variant` has made. Code that looks for a shipped component by its name
// asks here, so that it also finds the copies. An original and its copies are the versions of one component.
#pragma once

#include <string_view>

#include "core/estimates/ideal_network.hpp"
#include "core/value.hpp"

namespace conclave {

/// Declares a copy. Call it before the copy is registered. The texts must live as long as the process.
void declare_variant(std::string_view name, std::string_view original);

/// Returns the name of a copy's original, and any other name as it is.
std::string_view original_of(std::string_view name);

inline bool is_version_of(std::string_view name, std::string_view component) {
  return original_of(name) == original_of(component);
}

/// The name of the component's version in the group's stack; `component` if the stack has none.
std::string_view version_in_stack(const NetworkEstimate& estimate, std::string_view group, std::string_view component);

/// The options of that version, or nullptr.
const Value* version_options(const NetworkEstimate& estimate, std::string_view group, std::string_view component);

}  // namespace conclave

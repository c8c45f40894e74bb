// The families of components, as `conclave list` and `conclave explain` introduce them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/component.hpp"

namespace conclave {

/// The families of all registered components.
std::vector<std::string> family_names();

/// The family that a user means, who may write its plural; empty if there is none.
std::string family_named(std::string_view name);

/// A few sentences about the family, and its page of the manual. Empty for a family that only users' components have.
std::string_view family_description(std::string_view family);

/// The components of a family, or of all for an empty name: protocols first, then the other kinds in a fixed order.
std::vector<ComponentInfo> components_in_order(std::string_view family);

/// The built-in kinds of components, in that order.
std::vector<std::string> component_kinds();

}  // namespace conclave

// The scenario reference in Markdown, generated from the declared options. Each page in docs/reference/options/
// holds one part.
#pragma once

#include <string>
#include <vector>

namespace conclave {

/// Returns `scenario` for the keys of the file, the families of all registered components, and `results`.
std::vector<std::string> reference_parts();

/// One part, without a title. Throws UserError for an unknown part.
std::string reference_part(const std::string& part);

/// The parts about scenarios as one document.
std::string whole_reference();

}  // namespace conclave

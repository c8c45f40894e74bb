// The scenario reference in Markdown, generated from the declared options. Each page in docs/reference/options/
// holds one part.
#pragma once

#include <string>
#include <vector>

namespace conclave {

/// Returns `scenario` for the keys of the file, followed by the families of all registered components.
std::vector<std::string> reference_parts();

/// One part, without a title. Throws UserError for an unknown part.
std::string reference_part(const std::string& part);

/// All parts as one document.
std::string whole_reference();

}  // namespace conclave

// Normalises the text of a cell or a title before it is compared.
#pragma once

#include <string>
#include <string_view>

namespace conclave {

/// Removes spaces at both ends, and replaces non-breaking spaces with ordinary ones.
std::string trimmed(std::string_view cell);

/// Removes letter case in any script, and composes accents. The length can change: `ß` becomes `ss`.
std::string folded(std::string_view text);

}  // namespace conclave

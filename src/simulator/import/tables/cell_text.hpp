// Normalises the text of a cell or a title before it is compared.
#pragma once

#include <string>
#include <string_view>

namespace conclave {

/// Removes spaces at both ends, and replaces non-breaking spaces with ordinary ones.
std::string trimmed(std::string_view cell);

/// Converts ASCII letters to lower case.
std::string folded(std::string_view text);

}  // namespace conclave

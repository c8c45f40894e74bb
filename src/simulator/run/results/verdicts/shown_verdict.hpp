// Verdicts as people see them. The texts in the results cannot change, because users match them.
#pragma once

#include <string>
#include <string_view>

namespace conclave {

/// The text of a check's verdict. Only a built-in checker's is corrected: its plurals, and needless decimals.
std::string shown_verdict(std::string_view check, std::string_view text);
/// A warning, note, cause or phrase. Its plurals are corrected only if no component of a user can have written it.
std::string shown_finding(std::string_view text);

}  // namespace conclave

// Verdicts as people see them. The results keep all decimals of their times.
#pragma once

#include <string>
#include <string_view>

namespace conclave {

/// Returns the text of a check's verdict. The times in that of a built-in checker lose their needless decimals.
std::string shown_verdict(std::string_view check, std::string_view text);

}  // namespace conclave

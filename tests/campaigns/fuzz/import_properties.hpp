// Properties of the table and workflow readers for arbitrary input. The fuzzer and a seeded unit test share them.
#pragma once

#include <string>
#include <string_view>

namespace conclave::fuzz {

struct ImportResult {
  std::string violation;     ///< empty if all properties hold
  std::size_t accepted = 0;  ///< how many of the readers accepted the text
};

/// Gives the text to every reader. Each must reject it with its own exception or a diagnostic, or return a well-formed
/// result. A byte-order mark and Windows line ends must not change what a table means.
ImportResult check_imports(std::string_view text);

}  // namespace conclave::fuzz

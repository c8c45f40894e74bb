// JSON without loss. The JSON library rounds an integer beyond 64 bits to a double, so such an integer is kept here as
// a binary value that holds its digits. No JSON text produces a binary value otherwise.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

namespace conclave {

/// Nesting depth above which a document is rejected, because the code that handles it is recursive.
inline constexpr int kJsonDepthMax = 1000;

/// The result `is_discarded()` if the text is not JSON or is nested too deeply.
nlohmann::json parse_exact_json(std::string_view text);
/// Returns one line of JSON. Use it instead of json_line() for values from parse_exact_json().
std::string exact_json_line(const nlohmann::json& value);

}  // namespace conclave

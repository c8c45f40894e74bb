// JSON values to text and back, for nlohmann::json and nlohmann::ordered_json. The library's own `dump` and `parse` are
// compiled anew wherever they are called, which takes seconds, and `dump` throws at text that is no UTF-8.
#pragma once

#include <iosfwd>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

namespace conclave {

/// One line without its end. Bytes that are no UTF-8, as in the name of an old folder, become U+FFFD.
template <class AnyJson = nlohmann::ordered_json>
std::string json_line(const AnyJson& value);
/// The same with escapes for all that is not ASCII.
std::string json_ascii_line(const nlohmann::json& value);
/// A line for each member, indented.
std::string json_page(const nlohmann::ordered_json& value);

/// What becomes of a text that is no JSON: the library's exception, or a value that `is_discarded()`.
enum class BadJson { throws, discarded };

template <class AnyJson>
AnyJson parse_json(std::string_view text, BadJson bad = BadJson::throws);
/// Of all that the stream has left.
template <class AnyJson>
AnyJson parse_json(std::istream& stream, BadJson bad = BadJson::throws);

bool is_json(std::string_view text);

}  // namespace conclave

// Converts nlohmann::json and nlohmann::ordered_json to text and back. The library's own `dump` and `parse` are
// compiled again wherever they are called, which takes seconds, and `dump` throws if a text is not UTF-8.
#pragma once

#include <iosfwd>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

namespace conclave {

/// Returns one line without its end. Bytes that are not UTF-8, as in the name of an old folder, become U+FFFD.
template <class AnyJson = nlohmann::ordered_json>
std::string json_line(const AnyJson& value);
/// Returns one line in which all characters outside ASCII are escaped.
std::string json_ascii_line(const nlohmann::json& value);
/// Returns an indented text with one line for each member.
std::string json_page(const nlohmann::ordered_json& value);

/// How a parser reports invalid JSON: by the library's exception, or by a value that `is_discarded()`.
enum class BadJson { throws, discarded };

template <class AnyJson>
AnyJson parse_json(std::string_view text, BadJson bad = BadJson::throws);
/// Parses the rest of the stream.
template <class AnyJson>
AnyJson parse_json(std::istream& stream, BadJson bad = BadJson::throws);

bool is_json(std::string_view text);

}  // namespace conclave

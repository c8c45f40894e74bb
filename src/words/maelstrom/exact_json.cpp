#include "words/maelstrom/exact_json.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <vector>

#include "core/text/json.hpp"

namespace conclave {

namespace {

/// While a document is parsed, a wide integer is a string with this prefix.
constexpr std::string_view kWideMarkWritten = "\\u0000wide integer:";
constexpr std::string_view kWideMark{"\0wide integer:", 14};

template <class Integer>
bool overflows(std::string_view token) {
  Integer value = 0;
  const auto [end, problem] = std::from_chars(token.data(), token.data() + token.size(), value);
  return problem == std::errc::result_out_of_range && end == token.data() + token.size();
}

bool is_wide_integer(std::string_view token) {
  const bool negative = token.front() == '-';
  if (token.size() < 20 || token[negative ? 1 : 0] == '0') return false;
  return negative ? overflows<std::int64_t>(token) : overflows<std::uint64_t>(token);
}

struct JsonScan {
  std::vector<std::string_view> wide_integers;
  bool too_deep = false;
};

JsonScan scan_json(std::string_view text) {
  JsonScan scan;
  int depth = 0;
  for (std::size_t at = 0; at < text.size() && !scan.too_deep; at++) {
    const char c = text[at];
    if (c == '"') {
      while (++at < text.size() && text[at] != '"') at += text[at] == '\\';
    } else if (c == '-' || (c >= '0' && c <= '9')) {
      const std::string_view token = text.substr(at, text.find_first_not_of("0123456789+-.eE", at) - at);
      at += token.size() - 1;
      if (!is_wide_integer(token)) continue;
      const std::size_t next = text.find_first_not_of(" \t\r\n", at + 1);
      if (next == text.npos || text[next] != ':') scan.wide_integers.push_back(token);  // a key must stay an error
    } else {
      depth += (c == '{' || c == '[') - (c == '}' || c == ']');
      scan.too_deep = depth > kJsonDepthMax;
    }
  }
  return scan;
}

void restore_wide_integers(nlohmann::json& value) {
  if (value.is_structured()) {
    for (nlohmann::json& element : value) restore_wide_integers(element);
  } else if (value.is_string() && value.get_ref<const std::string&>().starts_with(kWideMark)) {
    const std::string digits = value.get_ref<const std::string&>().substr(kWideMark.size());
    value = nlohmann::json::binary(std::vector<std::uint8_t>(digits.begin(), digits.end()));
  }
}

bool has_wide_integer(const nlohmann::json& value) {
  return value.is_structured() ? std::any_of(value.begin(), value.end(), has_wide_integer) : value.is_binary();
}

void append_exact(const nlohmann::json& value, std::string& out) {
  if (value.is_binary()) {
    out.append(value.get_binary().begin(), value.get_binary().end());
    return;
  }
  if (!value.is_structured()) {
    out += json_line(value);
    return;
  }

  out += value.is_object() ? '{' : '[';
  for (auto element = value.begin(); element != value.end(); ++element) {
    if (element != value.begin()) out += ',';
    if (value.is_object()) out += json_line(nlohmann::json(element.key())) + ':';
    append_exact(*element, out);
  }
  out += value.is_object() ? '}' : ']';
}

}  // namespace

nlohmann::json parse_exact_json(std::string_view text) {
  const JsonScan scan = scan_json(text);
  if (scan.too_deep) return nlohmann::json::value_t::discarded;
  if (scan.wide_integers.empty()) return parse_json<nlohmann::json>(text, BadJson::discarded);

  std::string marked;
  const char* copied = text.data();
  for (const std::string_view digits : scan.wide_integers) {
    marked.append(copied, digits.data()).append("\"").append(kWideMarkWritten).append(digits).append("\"");
    copied = digits.data() + digits.size();
  }
  marked.append(copied, text.data() + text.size());

  nlohmann::json value = parse_json<nlohmann::json>(marked, BadJson::discarded);
  restore_wide_integers(value);
  return value;
}

std::string exact_json_line(const nlohmann::json& value) {
  if (!has_wide_integer(value)) return json_line(value);
  std::string line;
  append_exact(value, line);
  return line;
}

}  // namespace conclave

// A record field that holds a JSON document, such as a message between external programs. A trace shows it as nested
// JSON. A FieldEditor visits its members by name, so behaviours that alter fields can alter these too.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "core/record.hpp"
#include "core/text/json.hpp"
#include "words/maelstrom/exact_json.hpp"

namespace conclave {

using Json = nlohmann::json;

struct JsonText {
  std::string text = "null";

  JsonText() = default;
  explicit JsonText(const Json& value) : text(exact_json_line(value)) {}
  /// Returns a discarded value if the text is not valid JSON, as can happen after corruption in transit.
  Json parse() const { return parse_exact_json(text); }
  /// The text of the object's member `name`, without the quotes of a string; empty if it is absent. Points into `text`.
  std::string_view member(std::string_view name) const;

  bool operator==(const JsonText&) const = default;
  static void fields(auto& self, auto& field) { field("json", self.text); }
};

namespace codec {

template <>
void Printer::put(const JsonText& value);
template <>
void Editing::show(std::string_view name, JsonText& value);

}  // namespace codec

}  // namespace conclave

// A field that holds a JSON document: what programs write to each other. In a trace it stands as the JSON that it is,
// and a FieldEditor is shown its members by their names, so whoever lies about records lies about it as well.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "core/json.hpp"
#include "core/record.hpp"
#include "words/maelstrom/exact_json.hpp"

namespace conclave {

using Json = nlohmann::json;

struct JsonText {
  std::string text = "null";

  JsonText() = default;
  explicit JsonText(const Json& value) : text(exact_json_line(value)) {}
  /// Discarded if it is no JSON: bytes that have been changed on the way need not be.
  Json parse() const { return parse_exact_json(text); }
  /// What the member `name` of the object is, without quotes if it is a text; empty if there is none. Borrows.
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

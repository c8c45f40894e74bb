// Lets a RecordPath read the members of a JSON document.

#include "core/messages/record_path.hpp"
#include "words/maelstrom/json_text.hpp"

namespace conclave {
namespace {

Value json_content(const Json& json) {
  if (json.is_null() || json.is_discarded()) return {};
  if (json.is_string()) return Value::scalar(json.get<std::string>());
  if (!json.is_structured()) return Value::scalar(exact_json_line(json));

  if (json.is_array()) {
    Value list = Value::list();
    for (const Json& element : json) list.items.push_back(json_content(element));
    return list;
  }

  Value map = Value::map();
  for (const auto& member : json.items()) map.entries.push_back({member.key(), {}, json_content(member.value())});
  return map;
}

Value document_content(const void* field) {
  return json_content(static_cast<const JsonText*>(field)->parse());
}

const bool registered =
    add_field_opener({.type = &codec::FieldOf<JsonText>::type(), .content = document_content, .is_document = true});

}  // namespace
}  // namespace conclave

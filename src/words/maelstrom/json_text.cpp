#include "words/maelstrom/json_text.hpp"

#include <algorithm>
#include <array>

#include "core/text/json.hpp"

namespace conclave {

std::string_view JsonText::member(std::string_view name) const {
  const std::string_view all = text;
  int depth = 0;
  std::string_view last;  // the last string at depth 1, which is a name if a colon follows
  for (std::size_t at = 0; at < all.size(); at++) {
    const char c = all[at];
    if (c == '"') {
      const std::size_t from = at + 1;
      while (++at < all.size() && all[at] != '"') at += all[at] == '\\';
      if (depth == 1) last = all.substr(from, at - from);
    } else if (c == ':' && depth == 1 && last == name) {
      const std::size_t from = all.find_first_not_of(" \"", at + 1);
      return from == all.npos ? std::string_view() : all.substr(from, all.find_first_of(",}\"", from) - from);
    } else {
      depth += (c == '{' || c == '[') - (c == '}' || c == ']');
    }
  }
  return {};
}

}  // namespace conclave

namespace conclave::codec {

namespace {

/// The members by which a message is answered. They are not edited: a change there would only lose the message.
constexpr std::array<std::string_view, 3> kEnvelope{"type", "msg_id", "in_reply_to"};

/// Shows all leaves to the editor, and returns true if it changed one.
bool show_leaves(Editing& editing, std::string_view name, Json& value) {
  const Json before = value.is_structured() ? Json() : value;
  bool changed = false;
  if (value.is_object()) {
    for (auto& [key, member] : value.items())
      if (std::find(kEnvelope.begin(), kEnvelope.end(), key) == kEnvelope.end())
        changed = show_leaves(editing, key, member) || changed;
    return changed;
  }
  if (value.is_array()) {
    for (Json& element : value) changed = show_leaves(editing, name, element) || changed;
    return changed;
  }

  if (value.is_string()) {
    editing.show(name, value.get_ref<std::string&>());
  } else if (value.is_boolean()) {
    editing.show(name, value.get_ref<bool&>());
  } else if (value.is_number_integer()) {
    auto number = value.get<std::int64_t>();
    editing.show(name, number);
    if (number != value.get<std::int64_t>()) value = number;
  }
  return value != before;
}

}  // namespace

template <>
void Printer::put(const JsonText& value) {
  if (is_json(value.text))
    out_ += value.text;
  else
    put(value.text);
}

template <>
void Editing::show(std::string_view name, JsonText& value) {
  Json content = value.parse();
  if (!content.is_discarded() && show_leaves(*this, name, content)) value = JsonText(content);
}

}  // namespace conclave::codec

#include "core/value.hpp"

#include <fmt/format.h>

#include "core/text/utf8.hpp"

namespace conclave {

Value::Value() = default;
Value::Value(const Value&) = default;
Value::Value(Value&&) noexcept = default;
Value& Value::operator=(const Value&) = default;
Value& Value::operator=(Value&&) noexcept = default;
Value::~Value() = default;

Value Value::scalar(std::string text, bool quoted, Location at) {
  Value value;
  value.kind = Kind::scalar;
  value.at = at;
  value.text = std::move(text);
  value.quoted = quoted;
  return value;
}

Value Value::list() {
  return list(std::vector<Value>());
}

Value Value::list(std::vector<Value> items, Location at) {
  Value value;
  value.kind = Kind::list;
  value.at = at;
  value.items = std::move(items);
  return value;
}

Value Value::map(Location at) {
  Value value;
  value.kind = Kind::map;
  value.at = at;
  return value;
}

const Value* Value::find(std::string_view key) const {
  for (const Entry& entry : entries)
    if (entry.key == key) return &entry.value;
  return nullptr;
}

Value* Value::find(std::string_view key) {
  return const_cast<Value*>(std::as_const(*this).find(key));
}

void Value::set(std::string key, Value value) {
  if (Value* present = find(key)) {
    *present = std::move(value);
  } else {
    const Location place = value.at;
    entries.push_back({std::move(key), place, std::move(value)});
  }
}

std::string Value::describe() const {
  switch (kind) {
    case Kind::null: return "nothing";
    case Kind::list: return "a list";
    case Kind::map: return "a map";
    case Kind::scalar: break;
  }
  return fmt::format("`{}`", cut_off(text, 60));
}

}  // namespace conclave

// Descends into nested JSON without a pass over each enclosing value.
#pragma once

#include <cstddef>
#include <string_view>

#include "simulator/trace/format/line_fields.hpp"

namespace conclave {

/// The text from the value of this member to the end of `object`; empty if there is no such member. LineFields can read
/// the result if that value is an object, because it stops at the closing brace.
inline std::string_view member_start(std::string_view object, std::string_view key) {
  if (!object.starts_with('{')) return {};
  std::string_view rest = object.substr(1);
  for (LineFields fields(object); rest.starts_with('"');) {
    const std::size_t value = key.size() + 3;
    if (rest.size() > value && rest[value - 2] == '"' && rest.substr(1, key.size()) == key) return rest.substr(value);
    if (!fields.next()) break;
    rest = object.substr(static_cast<std::size_t>(fields.value().data() - object.data()) + fields.value().size() + 1);
  }
  return {};
}

}  // namespace conclave

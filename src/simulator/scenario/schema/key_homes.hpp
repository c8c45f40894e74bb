// The maps of a document that take declared keys: those that it has, and those that could be added to it.
#pragma once

#include <string>
#include <vector>

#include "core/params.hpp"

namespace conclave {

/// The way from a document to one of its values: at each level, the position of an item or entry.
using ValuePath = std::vector<std::size_t>;

/// Returns the value at a path, which must exist.
template <class Document>
Document& value_at_path(Document& document, const ValuePath& path) {
  Document* value = &document;
  for (const std::size_t step : path) value = value->is_list() ? &value->items[step] : &value->entries[step].value;
  return *value;
}

struct KeyHome {
  ValuePath written{};                 ///< the innermost map that the document has
  std::string name{};                  ///< that map's name as `--set` spells it; empty for the document
  std::vector<std::string> missing{};  ///< the sections that must be added below it, outermost first
  const ParamTable* table = nullptr;   ///< a fault has two homes: its declared keys, and its component's options
};

/// Returns all homes, the outer ones before the inner ones. Only components that the document uses have a home.
std::vector<KeyHome> key_homes(const Value& document, const ParamTable& top_level);

}  // namespace conclave

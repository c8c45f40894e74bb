// Lets a RecordPath read the optional values and the containers of messages that are declared in Python.

#include <algorithm>
#include <variant>

#include "core/messages/record_path.hpp"
#include "python/declarations/declared_value.hpp"

namespace conclave::python {
namespace {

Value declared_item_content(const DeclaredValue& item) {
  const auto content = []<class T>(const T& value) {
    return field_content({const_cast<T*>(&value), &codec::FieldOf<T>::type()});  // The reader changes nothing.
  };
  return std::visit(content, item.content);
}

Value declared_items_content(const void* field) {
  const auto& declared = *static_cast<const DeclaredItems*>(field);
  const std::vector<DeclaredValue>& items = declared.items;
  if (declared.type->form == Form::optional || declared.type->form == Form::any)
    return items.empty() ? Value() : declared_item_content(items.front());

  if (declared.type->form == Form::map) {
    Value map = Value::map();
    for (std::size_t i = 0; i + 1 < items.size(); i += 2)
      map.entries.push_back({content_text(declared_item_content(items[i])), {}, declared_item_content(items[i + 1])});
    return map;
  }

  if (const std::vector<std::string>& names = declared.type->names; !names.empty()) {
    Value members = Value::map();
    for (std::size_t i = 0; i < std::min(names.size(), items.size()); i++)
      members.entries.push_back({names[i], {}, declared_item_content(items[i])});
    return members;
  }

  Value list = Value::list();
  for (const DeclaredValue& item : items) list.items.push_back(declared_item_content(item));
  return list;
}

const bool registered =
    add_field_opener({.type = &codec::FieldOf<DeclaredItems>::type(), .content = declared_items_content});

}  // namespace
}  // namespace conclave::python

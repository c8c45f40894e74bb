#include "python/cpython/slot.hpp"

namespace conclave::python {

Slot::Slot(const Object& type, const char* name) : name_(name) {
  if (!api.layouts_are_known) return;

  const Object instance = blank_instance(type), marker = Object::own(api.PyDict_New());
  set_by_name(instance, marker);
  for (const std::size_t words = type["__basicsize__"].as<std::size_t>() / sizeof(void*); word_ < words; word_++)
    if (place(instance) == marker.get()) return;
  word_ = kUnknownPosition;
}

Py Slot::get_by_name(const Object& instance) const {
  if (Py value = api.PyObject_GetAttrString(instance.get(), name_))
    return Object::own(value).get();  // the instance keeps it alive
  api.PyErr_Clear();
  return api.none;
}

void Slot::set_by_name(const Object& instance, const Object& value) const {
  check_status(api.PyObject_SetAttrString(instance.get(), name_, value.get()));
}

}  // namespace conclave::python

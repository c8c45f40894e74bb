#include "python/slot.hpp"

#include <fmt/core.h>

#include "core/user_error.hpp"

namespace conclave::python {

Slot::Slot(const Object& type, const char* name) {
  const Object instance = blank_instance(type), marker = Object::own(api.PyDict_New());
  check_status(api.PyObject_SetAttrString(instance.get(), name, marker.get()));
  for (const std::size_t words = type["__basicsize__"].as<std::size_t>() / sizeof(void*); word_ < words; word_++)
    if (place(instance) == marker.get()) return;
  throw UserError(fmt::format("this version of Python is not supported: `{}` is not a slot of {}", name,
                              type["__name__"].as<std::string>()));
}

}  // namespace conclave::python

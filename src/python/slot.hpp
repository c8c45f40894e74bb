// Direct access to an attribute that a Python class lists in `__slots__`.
#pragma once

#include <cstddef>

#include "python/object.hpp"

namespace conclave::python {

class Slot {
 public:
  /// Finds the attribute's position by setting it in a blank instance. Throws UserError if it is not a slot.
  Slot(const Object& type, const char* name);

  /// Both require an instance of the class. An attribute that is not set reads as None.
  Py get(const Object& instance) const { return place(instance) ? place(instance) : api.none; }
  void set(const Object& instance, Object value) const {
    if (Py old = std::exchange(place(instance), value.release())) const Object dropped = Object::own(old);
  }

 private:
  Py& place(const Object& instance) const { return reinterpret_cast<Py*>(instance.get())[word_]; }

  std::size_t word_ = 0;
};

/// An instance whose memory is zero. Neither `__new__` nor `__init__` is called.
inline Object blank_instance(const Object& type) {
  return Object::own(api.PyType_GenericAlloc(type.get(), 0));
}

}  // namespace conclave::python

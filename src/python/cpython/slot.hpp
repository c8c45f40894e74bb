// Access to an attribute that a Python class lists in `__slots__`. On a tested version of Python it reads and writes
// the instance's memory directly. On any other it goes through the attribute's name.
#pragma once

#include <cstddef>

#include "python/cpython/object.hpp"

namespace conclave::python {

class Slot {
 public:
  /// Finds the attribute's position by setting it in a blank instance. `name` must outlive this object.
  Slot(const Object& type, const char* name);

  /// Both functions require an instance of the class. An attribute that is not set reads as None.
  Py get(const Object& instance) const {
    if (word_ == kUnknownPosition) return get_by_name(instance);
    return place(instance) ? place(instance) : api.none;
  }
  void set(const Object& instance, Object value) const {
    if (word_ == kUnknownPosition) return set_by_name(instance, value);
    if (Py old = std::exchange(place(instance), value.release())) const Object dropped = Object::own(old);
  }

 private:
  static constexpr std::size_t kUnknownPosition = 0;  // the first word of an object is its count of references

  Py& place(const Object& instance) const { return reinterpret_cast<Py*>(instance.get())[word_]; }
  Py get_by_name(const Object& instance) const;
  void set_by_name(const Object& instance, const Object& value) const;

  const char* name_;
  std::size_t word_ = kUnknownPosition;
};

/// An instance whose `__init__` has not been called.
inline Object blank_instance(const Object& type) {
  return api.layouts_are_known ? Object::own(api.PyType_GenericAlloc(type.get(), 0)) : type.call<"__new__">(type);
}

}  // namespace conclave::python

// Python classes whose instances contain a C++ object.
#pragma once

#include <memory>
#include <vector>

#include "python/cpython/native.hpp"

namespace conclave::python {

template <class T>
struct NativeInstance {
  PyObject head;
  T value;

  /// Requires an instance of the class or of a subclass.
  static T& of(Py instance) { return reinterpret_cast<NativeInstance*>(instance)->value; }

  template <class... Given>
  static Object make(Py type, Given&&... given) {
    Object instance = Object::own(api.PyType_GenericAlloc(type, 0));
    std::construct_at(&of(instance.get()), instance.get(), std::forward<Given>(given)...);
    return instance;
  }

  /// `name` must be a literal. T's constructor gets the instance first, and must not throw.
  static Object make_class(const char* name, unsigned flags, std::vector<PyTypeSlot> slots) {
    slots.push_back(type_slot(kDeallocSlot, flags & kCollectedFlag ? &destroy_collected : &destroy));
    slots.emplace_back();
    PyTypeSpec specification{name, sizeof(NativeInstance), 0, flags, slots.data()};
    return Object::own(api.PyType_FromSpec(&specification));
  }

 private:
  static void destroy(Py instance) {
    const Object type = Object::own(instance->type);
    std::destroy_at(&of(instance));
    slot_function<void(void*)>(type.get(), kFreeSlot)(instance);
  }
  static void destroy_collected(Py instance) {
    api.PyObject_GC_UnTrack(instance);
    destroy(instance);
  }
};

/// Like add_native(), for a method. `Body` takes the T and the arguments.
template <class T, PySize Count, class Body>
PyMethodDef native_method(const char* name, Body) {
  return {name, [](Py self, Arguments given, PySize count) {
            return result_for_python([&] {
              if (count != Count) wrong_argument_count(Count, count);
              return Body()(NativeInstance<T>::of(self), given);
            });
          }};
}

/// A method with any arguments. `Body` takes the T and a Call. `signature` is a docstring for `inspect`.
template <class T, class Body>
PyMethodDef variadic_method(const char* name, Body, const char* signature = nullptr) {
  const auto function = +[](Py self, Arguments given, PySize count, Py keywords) {
    return result_for_python([&] {
      return Body()(NativeInstance<T>::of(self), Call{{given, static_cast<std::size_t>(count)}, keywords});
    });
  };
  return {name, reinterpret_cast<decltype(PyMethodDef::function)>(reinterpret_cast<void*>(function)),
          kFastCall | kWithKeywords, signature};
}

}  // namespace conclave::python

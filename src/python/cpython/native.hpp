// The module `_conclave`: functions that Python code can call. A file adds its functions with one statement:
//
//   const bool registered = add_native<1>("double", [](Arguments given) { return 2 * as<int>(given[0]); });
#pragma once

#include <exception>
#include <span>
#include <type_traits>

#include "python/cpython/object.hpp"

namespace conclave::python {

using Arguments = const Py*;

bool add_native_definition(PyMethodDef definition);
/// Creates the module. Requires a started interpreter.
void create_native_module();
/// Sets Python's error indicator from the C++ exception that is being handled.
void translate_exception();
[[noreturn]] void wrong_argument_count(PySize expected, PySize given);

/// The arguments of a call with keywords.
struct Call {
  std::span<const Py> positional;
  Py keywords;  ///< null, or a tuple of names, whose values follow the positional ones

  /// Calls use(name, value) for each keyword.
  template <class Use>
  void for_keywords(const Use& use) const {
    const Py* values = positional.data() + positional.size();
    for (PySize i = 0, count = keywords ? api.PyTuple_Size(keywords) : 0; i < count; i++)
      use(api.PyTuple_GetItem(keywords, i), values[i]);
  }
  Object keyword_dict() const;
};

/// The result of work(), converted with to_python(). Its exceptions become Python's.
template <class Work>
Py result_for_python(const Work& work) {
  try {
    if constexpr (std::is_void_v<decltype(work())>) {
      work();
      return none().release();
    } else {
      return Object(to_python(work())).release();
    }
  } catch (...) {
    translate_exception();
    return nullptr;
  }
}

/// `Body` is a lambda without captures.
template <PySize Count, class Body>
bool add_native(const char* name, Body) {
  return add_native_definition({name, [](Py, Arguments given, PySize count) {
                                  return result_for_python([&] {
                                    if (count != Count) wrong_argument_count(Count, count);
                                    return Body()(given);
                                  });
                                }});
}

}  // namespace conclave::python

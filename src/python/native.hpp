// The module `_conclave`: functions that Python code can call. A file adds its functions with one statement:
//
//   const bool registered = add_native<1>("double", [](Arguments given) { return 2 * as<int>(given[0]); });
#pragma once

#include <exception>
#include <type_traits>

#include "python/object.hpp"

namespace conclave::python {

using Arguments = const Py*;

bool add_native_definition(PyMethodDef definition);
/// Creates the module. Requires a started interpreter.
void create_native_module();
/// Sets Python's error indicator from the C++ exception that is being handled.
void translate_exception();
[[noreturn]] void wrong_argument_count(PySize expected, PySize given);

/// `Body` is a lambda without captures. Its result is converted with to_python(), and its exceptions become Python's.
template <PySize Count, class Body>
bool add_native(const char* name, Body) {
  return add_native_definition({name, [](Py, Arguments given, PySize count) -> Py {
                                  try {
                                    if (count != Count) wrong_argument_count(Count, count);
                                    if constexpr (std::is_void_v<decltype(Body()(given))>) {
                                      return Body()(given), none().release();
                                    } else {
                                      return Object(to_python(Body()(given))).release();
                                    }
                                  } catch (...) {
                                    translate_exception();
                                    return nullptr;
                                  }
                                }});
}

}  // namespace conclave::python

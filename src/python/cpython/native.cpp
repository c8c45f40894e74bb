#include "python/cpython/native.hpp"

#include <fmt/format.h>

#include <deque>

namespace conclave::python {

namespace {

/// Python keeps pointers to the elements.
std::deque<PyMethodDef>& native_definitions() {
  static std::deque<PyMethodDef> definitions;
  return definitions;
}

}  // namespace

bool add_native_definition(PyMethodDef definition) {
  native_definitions().push_back(definition);
  return true;
}

void create_native_module() {
  const Object module = Object::borrow(api.PyImport_AddModule("_conclave"));
  for (PyMethodDef& definition : native_definitions()) {
    const Object function = Object::own(api.PyCFunction_NewEx(&definition, nullptr, nullptr));
    if (api.PyObject_SetAttrString(module.get(), definition.name, function.get()) != 0) throw Raised();
  }
}

Object Call::keyword_dict() const {
  Object dict = Object::own(api.PyDict_New());
  for_keywords([&](Py name, Py value) { check_status(api.PyDict_SetItem(dict.get(), name, value)); });
  return dict;
}

void translate_exception() {
  try {
    throw;
  } catch (const Raised&) {  // the indicator is set
  } catch (const WrongType& error) {
    api.PyErr_SetString(api.type_error, error.what());
  } catch (const std::exception& error) {
    api.PyErr_SetString(api.value_error, error.what());
  }
}

void wrong_argument_count(PySize expected, PySize given) {
  throw WrongType(fmt::format("expected {} argument{}, found {}", expected, expected == 1 ? "" : "s", given));
}

}  // namespace conclave::python

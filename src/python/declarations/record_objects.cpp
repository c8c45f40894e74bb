// Both shortcuts depend on layouts that are outside the stable ABI. Each is taken only on a tested version of
// Python, and only after it has checked its layout.

#include "python/declarations/record_objects.hpp"

#include <cstddef>
#include <limits>

#include "python/cpython/native.hpp"
#include "python/declarations/records.hpp"

namespace conclave::python {

namespace {

using TypeFunction = Py(Py type, Py arguments, Py keywords);
using Vectorcall = Py(Py type, Arguments given, std::size_t count_and_flag, Py keywords);

/// The end of PyTypeObject, as far as all supported versions share it.
struct TypeLayout {
  void* earlier[49];
  void* finalize;
  Vectorcall* vectorcall;
};

/// Returns null unless the call has a positional argument for each field.
Object construct_declared(Py type, const Call& call) {
  const DeclaredKind* kind = kind_of_class(type);
  const bool plain = kind && !call.keywords && call.positional.size() == kind->field_names.size();
  return plain ? new_record_object(type, call.positional) : Object();
}

/// Returns null unless the call has only keywords.
Object construct_built_in(Py type, const Call& call) {
  const RecordType* kind = find_record_type(Object::borrow(type).attribute<"_kind">().as<std::string>());
  if (!kind || DeclaredKind::of(*kind) || !call.positional.empty()) return {};

  std::shared_ptr<Record> record = kind->make(nullptr);
  fields_from_python(call.keyword_dict().get(), *record);
  Object instance = Object::own(slot_function<TypeFunction>(type, kNewSlot)(type, tuple_of({}).get(), nullptr));
  check_status(api.PyObject_GenericSetAttr(instance.get(), interned<"_handle">(), handle_of(std::move(record)).get()));
  return instance;
}

template <Object (*Shortcut)(Py, const Call&)>
Py construct_record(Py type, Arguments given, std::size_t count_and_flag, Py keywords) {
  return result_for_python([&] {
    const Call call{{given, count_and_flag & std::numeric_limits<PySize>::max()}, keywords};
    if (Object made = Shortcut(type, call)) return made;
    return Object::own(slot_function<TypeFunction>(type->type, kCallSlot)(
        type, tuple_of(call.positional).get(), keywords ? call.keyword_dict().get() : nullptr));
  });
}

const bool registered =
    add_native<1>("shorten_construction", [](Arguments given) { shorten_construction(Object::borrow(given[0])); });

}  // namespace

Object new_record_object(Py type, std::span<const Py> values) {
  // Since Python 3.14 a tuple also caches its hash, which only its constructor initialises.
  static const bool only_items =
      api.layouts_are_known &&
      Object::borrow(api.PyTuple_Type)["__basicsize__"].as<std::size_t>() == sizeof(PyObject) + sizeof(PySize);
  if (only_items) return filled_tuple(api.PyType_GenericAlloc(type, std::ssize(values)), values);

  const Object arguments = tuple_of(std::array{tuple_of(values).get()});
  return Object::own(slot_function<TypeFunction>(api.PyTuple_Type, kNewSlot)(type, arguments.get(), nullptr));
}

void shorten_construction(const Object& type) {
  if (!api.layouts_are_known) return;
  void* finalize = api.PyType_GetSlot(api.PyCoro_Type, kFinalizeSlot);
  if (!finalize || reinterpret_cast<TypeLayout*>(api.PyCoro_Type)->finalize != finalize) return;

  const Object members = type["__dict__"];
  for (Py name : {interned<"__new__">(), interned<"__init__">()})
    if (members.call<"__contains__">(name).as<bool>()) return;

  reinterpret_cast<TypeLayout*>(type.get())->vectorcall =
      kind_of_class(type.get()) ? &construct_record<construct_declared> : &construct_record<construct_built_in>;
}

}  // namespace conclave::python

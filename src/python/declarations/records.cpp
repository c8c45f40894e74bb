#include "python/declarations/records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/record_names.hpp"
#include "core/text/wording.hpp"
#include "core/user_error.hpp"
#include "python/declarations/record_objects.hpp"

namespace conclave::python {

namespace {

/// The map is never iterated, so the order of its pointers has no effect.
std::map<Py, const DeclaredKind*>& kinds_by_class() {
  static std::map<Py, const DeclaredKind*> kinds;
  return kinds;
}

/// The last lookup in kinds_by_class(). A message is usually sent right after it is made.
std::pair<Py, const DeclaredKind*> last_found;

Object declared_to_python(const DeclaredValue& value);

Object items_to_python(const DeclaredItems& value) {
  const Form form = value.type->form;
  if (form == Form::optional || form == Form::any)
    return value.items.empty() ? none() : declared_to_python(value.items.front());

  std::vector<Object> items;
  items.reserve(value.items.size());
  for (const DeclaredValue& item : value.items) items.push_back(declared_to_python(item));

  if (form == Form::set) return Object::own(api.PyFrozenSet_New(to_python(items).get()));
  static const Py json_array = runtime("JsonArray").release(), read_only_dict = runtime("ReadOnlyDict").release();
  if (form == Form::list && value.type->parts.front().form == Form::any)
    return Object::borrow(json_array)(to_python(items));
  if (form != Form::map) return to_python(items);

  Object map = Object::borrow(read_only_dict)();
  for (std::size_t i = 0; i + 1 < items.size(); i += 2)
    if (api.PyDict_SetItem(map.get(), items[i].get(), items[i + 1].get()) != 0) throw Raised();
  return map;
}

Object declared_to_python(const DeclaredValue& value) {
  return std::visit(Overload{[](const DeclaredItems& items) { return items_to_python(items); },
                             [](const auto& simple) { return to_python(simple); }},
                    value.content);
}

/// Returns the position of the object's type in any_types() plus 1, or 0 for None.
std::uint8_t any_tag(Py object) {
  if (object == api.none) return 0;
  const bool record = kinds_by_class().contains(object->type);
  const std::pair<Py, std::uint8_t> tags[] = {
      {api.PyBool_Type, 1},    {api.PyLong_Type, 2},  {api.PyFloat_Type, 3},
      {api.PyUnicode_Type, 4}, {api.PyBytes_Type, 5}, {api.PyList_Type, 7},
      {api.PyTuple_Type, 7},   {api.PyDict_Type, 8},  {api.PyDictProxy_Type, 8}};
  for (const auto& [type, tag] : tags)
    if (!record && is_instance(object, type)) return tag;

  if (!record && !is_instance(object, runtime("Record").get()))
    wrong_type(object, "None, a bool, int, float, str, bytes, list, dict or message");
  return 6;
}

void read_declared(Py object, DeclaredValue& value, int depth);

void read_items(Py object, DeclaredItems& value, int depth) {
  if (depth >= kValueDepthMax) throw WrongType(fmt::format("values are nested more than {} deep", kValueDepthMax));

  std::vector<Object> items;
  const Form form = value.type->form;
  if (form == Form::optional || form == Form::any) {
    if (form == Form::any) value.tag = any_tag(object);
    if (object != api.none) items.push_back(Object::borrow(object));
  } else if (form == Form::list || form == Form::tuple) {
    items = elements_of(object);
  } else {
    items =
        elements_of(runtime(form == Form::map ? "sorted_entries" : "sorted_elements")(Object::borrow(object)).get());
  }

  if (form == Form::tuple && items.size() != value.type->parts.size())
    throw WrongType(fmt::format("expected {}, found {}", counted(value.type->parts.size(), "value"), items.size()));
  if (items.size() > std::size_t{kSequenceLengthMax} * (form == Form::map ? 2 : 1))
    throw WrongType(fmt::format("a field holds at most {} elements", kSequenceLengthMax));

  value.items.clear();
  value.items.reserve(items.size());
  for (std::size_t i = 0; i < items.size(); i++)
    read_declared(items[i].get(), value.items.emplace_back(DeclaredValue::blank(value.type_at(i))), depth + 1);
}

void read_declared(Py object, DeclaredValue& value, int depth) {
  std::visit(Overload{[&](DeclaredItems& items) { read_items(object, items, depth); },
                      [&](auto& simple) { from_python(object, simple); }},
             value.content);
}

/// True if converting the value back would give an equal, immutable object of the same type.
bool is_canonical(Py object, Form form) {
  switch (form) {
    case Form::flag: return object->type == api.PyBool_Type;
    case Form::integer:
    case Form::unsigned_integer:
    case Form::payload: return object->type == api.PyLong_Type;
    case Form::real: return object->type == api.PyFloat_Type;
    case Form::text: return object->type == api.PyUnicode_Type;
    case Form::bytes:
    case Form::digest: return object->type == api.PyBytes_Type;
    default: return false;
  }
}

/// Counts the instances of converted kinds, so that a message can tell whether it contains one.
std::uint64_t mutable_instances = 0;

Object instance_of(const DeclaredRecord& record) {
  std::vector<Object> values;
  values.reserve(record.values.size());
  for (const DeclaredValue& value : record.values) values.push_back(declared_to_python(value));

  if (record.kind().converted) {
    values = elements_of(record.kind().python_class.call<"_from_wire">(values).get());
    mutable_instances++;
  }

  std::vector<Py> items(values.size());
  std::transform(values.begin(), values.end(), items.begin(), [](const Object& value) { return value.get(); });
  return new_record_object(record.kind().python_class.get(), items);
}

}  // namespace

void bind_class(DeclaredKind& kind, Object python_class) {
  last_found = {};
  kinds_by_class().erase(kind.python_class.get());
  kinds_by_class()[python_class.get()] = &kind;
  shorten_construction(python_class);
  kind.python_class = std::move(python_class);
}

const DeclaredKind* kind_of_class(Py python_class) {
  if (python_class == last_found.first) return last_found.second;
  const auto known = kinds_by_class().find(python_class);
  last_found = {python_class, known == kinds_by_class().end() ? nullptr : known->second};
  return last_found.second;
}

std::shared_ptr<DeclaredRecord> declared_from_python(Py object) {
  const DeclaredKind* known = kind_of_class(object->type);
  if (!known) return nullptr;

  const DeclaredKind& kind = *known;
  auto record = std::make_shared<DeclaredRecord>(static_cast<const DeclaredRecord&>(*kind.blank));
  bool canonical = !kind.signature_field && !kind.converted;  // a signature may still be filled in
  const Object converted = kind.converted ? Object::borrow(object)["_to_wire"]() : Object();
  for (std::size_t i = 0; i < record->values.size(); i++) {
    Py value = api.PyTuple_GetItem(converted ? converted.get() : object, static_cast<PySize>(i));
    if (!value) throw Raised();
    try {
      read_declared(value, record->values[i], 0);
    } catch (const WrongType& error) {
      throw WrongType(fmt::format("field `{}` of `{}`: {}", kind.field_names[i], kind.name, error.what()));
    }
    canonical = canonical && is_canonical(value, kind.field_types[i].form);
  }

  if (canonical) record->object = Object::borrow(object);
  return record;
}

bool has_mutable_object(const Record& record) {
  return DeclaredKind::of(*record.type) && !static_cast<const DeclaredRecord&>(record).object;
}

const Signature* signature_field(const Record& record) {
  if (const DeclaredKind* kind = DeclaredKind::of(*record.type)) {
    const auto& values = static_cast<const DeclaredRecord&>(record).values;
    return kind->signature_field ? &std::get<Signature>(values[*kind->signature_field].content) : nullptr;
  }

  const Signature* found = nullptr;
  FieldCallback find([&](std::string_view, FieldReference field) {
    if (field.type->signature) found = static_cast<const Signature*>(field.address);
  });
  record.type->show(const_cast<Record&>(record), find);
  return found;
}

Object handle_of(RecordPtr record) {
  const auto release = [](Py capsule) { delete static_cast<RecordPtr*>(api.PyCapsule_GetPointer(capsule, nullptr)); };
  return Object::own(api.PyCapsule_New(new RecordPtr(std::move(record)), nullptr, release));
}

Object to_python(const RecordPtr& record) {
  if (!record) return none();
  if (!DeclaredKind::of(*record->type)) {
    static const Py wrap = runtime("wrap_built_in").release();
    return Object::borrow(wrap)(selecting_name(*record->type), handle_of(record));
  }

  const auto& declared = static_cast<const DeclaredRecord&>(*record);
  if (declared.object) return declared.object;
  const std::uint64_t mutable_before = mutable_instances;
  Object made = instance_of(declared);
  if (mutable_instances == mutable_before) declared.object = made;
  return made;
}

void from_python(Py object, RecordPtr& value) {
  value = object == api.none ? nullptr : declared_from_python(object);
  if (value || object == api.none) return;

  Py handle = api.PyObject_GenericGetAttr(object, interned<"_handle">());
  if (!handle) {  // the object may be a proxy
    api.PyErr_Clear();
    handle = api.PyObject_GetAttr(object, interned<"_handle">());
  }
  const void* held = handle ? api.PyCapsule_GetPointer(Object::own(handle).get(), nullptr) : nullptr;
  if (!held) wrong_type(object, "an instance of a class with @conclave.message or @conclave.event");
  value = *static_cast<const RecordPtr*>(held);
}

}  // namespace conclave::python

// Records to and from Python. A declared kind is a tuple of its fields. A built-in kind is a handle, whose fields are
// converted when Python reads them.
#pragma once

#include <memory>

#include "core/field_access.hpp"
#include "python/cpython/object.hpp"
#include "python/declarations/declared_kind.hpp"

namespace conclave::python {

/// From now on, instances of the class are records of this kind.
void bind_class(DeclaredKind& kind, Object python_class);
/// Returns null if the class is not bound.
const DeclaredKind* kind_of_class(Py python_class);

/// A new record that is not shared yet, or nullptr if the object is not of a declared kind.
std::shared_ptr<DeclaredRecord> declared_from_python(Py object);
/// True if each conversion gives a new object that its receiver may change. Requires that there has been one.
bool has_mutable_object(const Record& record);
/// The record's own signature, or nullptr if it has none.
const Signature* signature_field(const Record& record);

/// The opaque object by which Python holds a record of a built-in kind.
Object handle_of(RecordPtr record);

/// In the auction family, every signed 64-bit integer is an amount in millionths, which Python sees as a float.
enum class SignedIntegers : std::uint8_t { plain, millionths };

/// Converts a field of any type. Structures become named tuples, lists become tuples, and maps are read-only.
Object field_to_python(FieldReference field, SignedIntegers integers = SignedIntegers::plain);
/// A structure is read from a dict or a named tuple. Members that it lacks keep their values.
void field_from_python(Py object, FieldReference field);
/// True if the record's kind has an optional part (core/optional_part.hpp) of this name, and the record does not.
bool lacks_optional_part(const Record& record, std::string_view name);
/// Sets the fields of a record that a dict names.
void fields_from_python(Py values, Record& record);

/// Converts any value that could be a field of a record, such as a struct with a `fields` function.
template <class T>
Object value_to_python(const T& value, SignedIntegers integers = SignedIntegers::plain) {
  return field_to_python({const_cast<T*>(&value), &codec::FieldOf<T>::type()}, integers);
}

}  // namespace conclave::python

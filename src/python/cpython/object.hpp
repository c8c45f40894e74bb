// References to Python objects, calls, and the conversion of simple values in both directions.
#pragma once

#include <algorithm>
#include <array>
#include <concepts>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/record.hpp"
#include "python/cpython/stable_api.hpp"

namespace conclave::python {

/// Thrown when Python's error indicator is set.
struct Raised {};

/// A Python value does not fit the C++ type that it should become. Python code sees a TypeError.
struct WrongType : std::runtime_error {
  using std::runtime_error::runtime_error;
};
/// Throws WrongType with the expected type and the type found.
[[noreturn]] void wrong_type(Py found, std::string_view expected);

/// For the functions of the C API that return 0 or -1.
inline void check_status(int status) {
  if (status != 0) throw Raised();
}

/// A string literal as the argument of a template.
template <std::size_t Size>
struct Literal {
  constexpr Literal(const char (&given)[Size]) { std::copy_n(given, Size, text); }
  char text[Size]{};
};
/// A str that is made once. Python finds an attribute by it without hashing or comparing text.
template <Literal Text>
Py interned() {
  static Py text = api.PyUnicode_InternFromString(Text.text);
  return text;
}

/// Owns one reference, or none.
class Object {
 public:
  Object() = default;
  /// Takes over the result of a call of the C API. Throws Raised if it is null.
  [[gnu::always_inline]] static Object own(Py object) { return object ? Object(object) : throw Raised(); }
  [[gnu::always_inline]] static Object borrow(Py object) { return own(retained(object)); }
  Object(const Object& other) : object_(retained(other.object_)) {}
  Object(Object&& other) noexcept : object_(std::exchange(other.object_, nullptr)) {}
  Object& operator=(Object other) noexcept {
    std::swap(object_, other.object_);
    return *this;
  }
  ~Object() {
    if (!object_) return;
    if (references(object_) > 1) {
      object_->references--;
    } else {
      api.Py_DecRef(object_);
    }
  }

  Py get() const { return object_; }
  Py release() { return std::exchange(object_, nullptr); }
  explicit operator bool() const { return object_ != nullptr; }
  bool is_none() const { return object_ == api.none; }

  /// Returns an attribute.
  Object operator[](const char* name) const { return own(api.PyObject_GetAttrString(object_, name)); }
  /// Calls the object. Arguments are converted with to_python().
  template <class... Arguments>
  Object operator()(const Arguments&... arguments) const;
  /// The faster forms for hot paths: an attribute, and the call of a method.
  template <Literal Name>
  Object attribute() const {
    return own(api.PyObject_GetAttr(object_, interned<Name>()));
  }
  template <Literal Name, class T>
  void set_attribute(const T& value) const;
  template <Literal Name, class... Arguments>
  Object call(const Arguments&... arguments) const;
  /// Converts with from_python().
  template <class T>
  T as() const;

 private:
  explicit Object(Py object) : object_(object) {}
  /// The stable ABI of version 3.10 allows counting in place. The count is negative for an immortal object.
  static std::int32_t references(Py object) { return static_cast<std::int32_t>(object->references); }
  static Py retained(Py object) {
    if (object && references(object) >= 0) object->references++;
    return object;
  }

  Py object_ = nullptr;
};

inline Object none() {
  return Object::borrow(api.none);
}
inline bool is_instance(Py object, Py type) {
  return object->type == type || api.PyType_IsSubtype(object->type, type) != 0;
}

inline bool is_coroutine(Py object) {
  return object->type == api.PyCoro_Type;
}

/// Takes over a new tuple of the right size.
inline Object filled_tuple(Py blank, std::span<const Py> items) {
  Object tuple = Object::own(blank);
  for (PySize i = 0; i < std::ssize(items); i++)
    check_status(api.PyTuple_SetItem(blank, i, Object::borrow(items[i]).release()));
  return tuple;
}
inline Object tuple_of(std::span<const Py> items) {
  return filled_tuple(api.PyTuple_New(std::ssize(items)), items);
}
inline Object tuple_item(Py tuple, PySize position) {
  return Object::borrow(api.PyTuple_GetItem(tuple, position));
}

/// Both functions set the error indicator, and throw Raised.
[[noreturn]] void raise_exception(const Object& exception);
[[noreturn]] void raise_runtime_error(std::string_view text);

/// A function of the module `conclave._runtime`. Requires a started interpreter.
Object runtime(const char* name);
/// Takes the exception that made a call throw Raised.
Object take_exception();
/// Takes that exception, and returns its message and traceback.
std::string take_exception_text();

// To Python. Times and durations become seconds, sequences become tuples, and kNobody and a blank signature become
// None.

inline const Object& to_python(const Object& object) {
  return object;
}
inline Object to_python(Py object) {
  return Object::borrow(object);
}
template <std::integral T>
Object to_python(T value) {
  if constexpr (std::same_as<T, bool>) return Object::own(api.PyBool_FromLong(value));
  if constexpr (std::is_signed_v<T>) return Object::own(api.PyLong_FromLongLong(static_cast<long long>(value)));
  return Object::own(api.PyLong_FromUnsignedLongLong(static_cast<unsigned long long>(value)));
}
inline Object to_python(AgentId id) {
  return id == kNobody ? none() : to_python(std::int64_t{index(id)});
}
Object to_python(double value);
Object to_python(Duration value);
Object to_python(Time value);
Object to_python(std::string_view text);
Object to_python(const Bytes& value);
Object to_python(const Digest& value);
Object to_python(const Signature& value);
Object to_python(Filler value);
Object to_python(AgentRange agents);
/// Defined in records.cpp. Null becomes None.
Object to_python(const RecordPtr& record);
template <class T>
Object to_python(const std::optional<T>& value) {
  return value ? Object(to_python(*value)) : none();
}
template <class First, class Second>
Object to_python(const std::pair<First, Second>& pair) {
  return tuple_of(std::array{to_python(pair.first).get(), to_python(pair.second).get()});
}
template <class T>
Object to_python(const std::vector<T>& values) {
  Object tuple = Object::own(api.PyTuple_New(static_cast<PySize>(values.size())));
  for (std::size_t i = 0; i < values.size(); i++)
    api.PyTuple_SetItem(tuple.get(), static_cast<PySize>(i), Object(to_python(values[i])).release());
  return tuple;
}

// From Python. Each throws WrongType or Raised.

std::int64_t signed_from_python(Py object, std::int64_t least, std::int64_t most);
std::uint64_t unsigned_from_python(Py object, std::uint64_t most);
/// The elements of any iterable except a string or a mapping.
std::vector<Object> elements_of(Py object);

void from_python(Py object, bool& value);
template <std::integral T>
void from_python(Py object, T& value) {
  using Limits = std::numeric_limits<T>;
  if constexpr (std::is_signed_v<T>) {
    value = static_cast<T>(signed_from_python(object, Limits::min(), Limits::max()));
  } else {
    value = static_cast<T>(unsigned_from_python(object, Limits::max()));
  }
}
inline void from_python(Py object, Object& value) {
  value = Object::borrow(object);
}
void from_python(Py object, AgentId& value);
void from_python(Py object, double& value);
void from_python(Py object, Duration& value);
void from_python(Py object, Time& value);
void from_python(Py object, std::string& value);
void from_python(Py object, Bytes& value);
void from_python(Py object, Digest& value);
void from_python(Py object, Signature& value);
void from_python(Py object, Filler& value);
/// Defined in records.cpp. None becomes null.
void from_python(Py object, RecordPtr& value);
template <class T>
void from_python(Py object, std::optional<T>& value) {
  value.reset();
  if (object != api.none) from_python(object, value.emplace());
}
template <class T>
void from_python(Py object, std::vector<T>& values) {
  values.clear();
  for (const Object& element : elements_of(object)) from_python(element.get(), values.emplace_back());
}

template <class T>
T as(Py object) {
  T value{};
  from_python(object, value);
  return value;
}
template <class T>
T Object::as() const {
  return python::as<T>(object_);
}
template <class... Arguments>
Object Object::operator()(const Arguments&... arguments) const {
  return own(api.PyObject_CallFunctionObjArgs(object_, to_python(arguments).get()..., Py{}));
}
template <Literal Name, class T>
void Object::set_attribute(const T& value) const {
  check_status(api.PyObject_SetAttr(object_, interned<Name>(), to_python(value).get()));
}
template <Literal Name, class... Arguments>
Object Object::call(const Arguments&... arguments) const {
  constexpr std::size_t kCount = 1 + sizeof...(arguments);
  return own(api.PyObject_VectorcallMethod(
      interned<Name>(), std::array<Py, kCount>{object_, to_python(arguments).get()...}.data(), kCount, nullptr));
}

}  // namespace conclave::python

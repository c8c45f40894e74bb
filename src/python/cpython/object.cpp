#include "python/cpython/object.hpp"

#include <fmt/format.h>

#include <cmath>
#include <cstring>

namespace conclave::python {

namespace {

constexpr double kNanosecondsPerSecond = 1e9;
/// Keeps bytes that are no UTF-8, which a corrupted message can hold.
constexpr const char* kKeepBytes = "surrogateescape";

Object bytes_to_python(const void* bytes, std::size_t size) {
  return Object::own(api.PyBytes_FromStringAndSize(static_cast<const char*>(bytes), static_cast<PySize>(size)));
}

/// Borrows from the object.
std::string_view bytes_of(Py object, std::string_view expected) {
  char* bytes = nullptr;
  PySize size = 0;
  if (api.PyBytes_AsStringAndSize(object, &bytes, &size) != 0) wrong_type(object, expected);
  return {bytes, static_cast<std::size_t>(size)};
}

void copy_bytes(Py object, void* target, std::size_t size, std::string_view expected) {
  const std::string_view bytes = bytes_of(object, expected);
  if (bytes.size() != size) throw WrongType(fmt::format("expected {}, found {} bytes", expected, bytes.size()));
  std::memcpy(target, bytes.data(), size);
}

[[noreturn]] void out_of_range(Py object, const std::string& expected) {
  api.PyErr_Clear();
  throw WrongType(
      fmt::format("expected {}, found {}", expected, Object::own(api.PyObject_Str(object)).as<std::string>()));
}

/// Accepts NumPy's integers too.
Object integer_of(Py object) {
  Py integer = api.PyNumber_Index(object);
  if (!integer) wrong_type(object, "an int");
  return Object::own(integer);
}

}  // namespace

void wrong_type(Py found, std::string_view expected) {
  api.PyErr_Clear();
  const std::string type = found == api.none ? "None" : Object::borrow(found->type)["__name__"].as<std::string>();
  throw WrongType(fmt::format("expected {}, found {}", expected, type));
}

void raise_exception(const Object& exception) {
  api.PyErr_SetObject(exception.get()->type, exception.get());
  throw Raised();
}

void raise_runtime_error(std::string_view text) {
  raise_exception(Object::own(api.PyImport_ImportModule("builtins"))["RuntimeError"](text));
}

Object runtime(const char* name) {
  static Py module = Object::own(api.PyImport_ImportModule("conclave._runtime")).release();
  return Object::own(api.PyObject_GetAttrString(module, name));
}

Object take_exception() {
  Py type = nullptr, value = nullptr, traceback = nullptr;
  api.PyErr_Fetch(&type, &value, &traceback);
  api.PyErr_NormalizeException(&type, &value, &traceback);
  if (traceback) api.PyException_SetTraceback(value, traceback);

  api.Py_DecRef(type);
  api.Py_DecRef(traceback);
  return value ? Object::own(value) : throw std::logic_error("a call of Python failed without an exception");
}

std::string take_exception_text() {
  const Object exception = take_exception();  // first: no other call may be made while the indicator is set
  return runtime("describe")(exception)["text"].as<std::string>();
}

Object to_python(double value) {
  return Object::own(api.PyFloat_FromDouble(value));
}
Object to_python(Duration value) {
  return to_python(static_cast<double>(value.count()) / kNanosecondsPerSecond);
}
Object to_python(Time value) {
  return to_python(value.time_since_epoch());
}
Object to_python(std::string_view text) {
  return Object::own(api.PyUnicode_DecodeUTF8(text.data(), static_cast<PySize>(text.size()), kKeepBytes));
}
Object to_python(const Bytes& value) {
  return bytes_to_python(value.content.data(), value.content.size());
}
Object to_python(const Digest& value) {
  return bytes_to_python(value.bytes.data(), value.bytes.size());
}
Object to_python(const Signature& value) {
  return value == Signature() ? none() : bytes_to_python(&value, sizeof value);
}
Object to_python(Filler value) {
  return to_python(value.bytes);
}
Object to_python(AgentRange agents) {
  return runtime("agent_range")(index(agents.first), agents.count);
}

std::int64_t signed_from_python(Py object, std::int64_t least, std::int64_t most) {
  const std::int64_t value = api.PyLong_AsLongLong(object->type == api.PyLong_Type ? object : integer_of(object).get());
  if ((value == -1 && api.PyErr_Occurred()) || value < least || value > most)
    out_of_range(object, fmt::format("an int from {} to {}", least, most));
  return value;
}

std::uint64_t unsigned_from_python(Py object, std::uint64_t most) {
  const std::uint64_t value =
      api.PyLong_AsUnsignedLongLong(object->type == api.PyLong_Type ? object : integer_of(object).get());
  if ((value == ~std::uint64_t{0} && api.PyErr_Occurred()) || value > most)
    out_of_range(object, fmt::format("an int from 0 to {}", most));
  return value;
}

std::vector<Object> elements_of(Py object) {
  const bool refused = is_instance(object, api.PyUnicode_Type) || is_instance(object, api.PyDict_Type);
  Py made = refused ? nullptr : api.PySequence_Tuple(object);
  if (!made) wrong_type(object, "a sequence");

  const Object tuple = Object::own(made);
  std::vector<Object> elements;
  elements.reserve(static_cast<std::size_t>(api.PyTuple_Size(made)));
  for (PySize i = 0; i < api.PyTuple_Size(made); i++) elements.push_back(Object::borrow(api.PyTuple_GetItem(made, i)));
  return elements;
}

void from_python(Py object, bool& value) {
  const int truth = api.PyObject_IsTrue(object);
  if (truth < 0) throw Raised();
  value = truth != 0;
}

void from_python(Py object, AgentId& value) {
  value = object == api.none ? kNobody : AgentId{as<std::uint32_t>(object)};
}

void from_python(Py object, double& value) {
  value = api.PyFloat_AsDouble(object);
  if (value == -1 && api.PyErr_Occurred()) wrong_type(object, "a float");
}

void from_python(Py object, Duration& value) {
  const double count = as<double>(object) * kNanosecondsPerSecond;
  if (!(std::fabs(count) <= static_cast<double>(nanoseconds(kFarFuture))))
    out_of_range(object, "a number of seconds below 73 years");
  value = Duration(std::llround(count));
}

void from_python(Py object, Time& value) {
  value = Time(as<Duration>(object));
}

void from_python(Py object, std::string& value) {
  if (!is_instance(object, api.PyUnicode_Type)) wrong_type(object, "a str");
  PySize size = 0;
  if (const char* text = api.PyUnicode_AsUTF8AndSize(object, &size)) {
    value.assign(text, static_cast<std::size_t>(size));
    return;
  }

  api.PyErr_Clear();
  value = bytes_of(Object::own(api.PyUnicode_AsEncodedString(object, "utf-8", kKeepBytes)).get(), "a str");
}

void from_python(Py object, Bytes& value) {
  value.content = bytes_of(object, "bytes");
}

void from_python(Py object, Digest& value) {
  copy_bytes(object, value.bytes.data(), value.bytes.size(), "a digest of 32 bytes");
}

void from_python(Py object, Signature& value) {
  value = {};
  if (object != api.none) copy_bytes(object, &value, sizeof value, "a signature");
}

void from_python(Py object, Filler& value) {
  from_python(object, value.bytes);
}

}  // namespace conclave::python

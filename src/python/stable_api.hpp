// The part of CPython's stable ABI (version 3.10 and later) that Conclave uses. It is declared here and resolved with
// dlsym(), so building needs no Python headers, and libpython is loaded only when a scenario names a Python file.
// The functions for contexts are public and unchanged since version 3.7, but are not listed in the stable ABI.
#pragma once

#include <cstddef>

namespace conclave::python {

struct PyObject {
  std::ptrdiff_t references;
  PyObject* type;
};
using Py = PyObject*;
using PySize = std::ptrdiff_t;

/// A function with the calling convention METH_FASTCALL.
struct PyMethodDef {
  const char* name;
  Py (*function)(Py self, const Py* arguments, PySize count);
  int flags = 0x80;
  const char* documentation = nullptr;
};
/// Py_tp_new, for PyType_GetSlot().
inline constexpr int kNewSlot = 65;

// clang-format off
#define CONCLAVE_PYTHON_FUNCTIONS(F)                                   \
  F(Py_DecodeLocale, wchar_t*(const char*, std::size_t*))              \
  F(Py_SetProgramName, void(const wchar_t*))                           \
  F(Py_InitializeEx, void(int))                                        \
  F(Py_IncRef, void(Py))                                               \
  F(Py_DecRef, void(Py))                                               \
  F(PyErr_Occurred, Py())                                              \
  F(PyErr_Clear, void())                                               \
  F(PyErr_Fetch, void(Py*, Py*, Py*))                                  \
  F(PyErr_NormalizeException, void(Py*, Py*, Py*))                     \
  F(PyErr_SetString, void(Py, const char*))                            \
  F(PyException_SetTraceback, int(Py, Py))                             \
  F(PyImport_AddModule, Py(const char*))                               \
  F(PyImport_ImportModule, Py(const char*))                            \
  F(PySys_GetObject, Py(const char*))                                  \
  F(PyCFunction_NewEx, Py(PyMethodDef*, Py, Py))                       \
  F(PyObject_CallFunctionObjArgs, Py(Py, ...))                         \
  F(PyObject_GetAttrString, Py(Py, const char*))                       \
  F(PyObject_SetAttrString, int(Py, const char*, Py))                  \
  F(PyObject_Str, Py(Py))                                              \
  F(PyObject_IsTrue, int(Py))                                          \
  F(PyType_IsSubtype, int(Py, Py))                                     \
  F(PyType_GetSlot, void*(Py, int))                                    \
  F(PyBool_FromLong, Py(long))                                         \
  F(PyLong_FromLongLong, Py(long long))                                \
  F(PyLong_FromUnsignedLongLong, Py(unsigned long long))               \
  F(PyLong_AsLongLong, long long(Py))                                  \
  F(PyLong_AsUnsignedLongLong, unsigned long long(Py))                 \
  F(PyNumber_Index, Py(Py))                                            \
  F(PyFloat_FromDouble, Py(double))                                    \
  F(PyFloat_AsDouble, double(Py))                                      \
  F(PyUnicode_DecodeUTF8, Py(const char*, PySize, const char*))        \
  F(PyUnicode_AsEncodedString, Py(Py, const char*, const char*))       \
  F(PyBytes_FromStringAndSize, Py(const char*, PySize))                \
  F(PyBytes_AsStringAndSize, int(Py, char**, PySize*))                 \
  F(PyTuple_New, Py(PySize))                                           \
  F(PyTuple_Size, PySize(Py))                                          \
  F(PyTuple_GetItem, Py(Py, PySize))                                   \
  F(PyTuple_SetItem, int(Py, PySize, Py))                              \
  F(PySequence_Tuple, Py(Py))                                          \
  F(PyList_Insert, int(Py, PySize, Py))                                \
  F(PyFrozenSet_New, Py(Py))                                           \
  F(PyDict_New, Py())                                                  \
  F(PyDict_SetItem, int(Py, Py, Py))                                   \
  F(PyContext_CopyCurrent, Py())                                       \
  F(PyContext_Enter, int(Py))                                          \
  F(PyContext_Exit, int(Py))                                           \
  F(PyCapsule_New, Py(void*, const char*, void (*)(Py)))               \
  F(PyCapsule_GetPointer, void*(Py, const char*))

#define CONCLAVE_PYTHON_OBJECTS(F)                                                                   \
  F(PyBool_Type) F(PyLong_Type) F(PyFloat_Type) F(PyUnicode_Type) F(PyBytes_Type) F(PyTuple_Type)    \
  F(PyList_Type) F(PyDict_Type) F(PyDictProxy_Type)
// clang-format on

struct StableApi {
  template <class T>
  using Pointer = T*;
#define CONCLAVE_MEMBER(name, signature) Pointer<signature> name;
  CONCLAVE_PYTHON_FUNCTIONS(CONCLAVE_MEMBER)
#undef CONCLAVE_MEMBER
#define CONCLAVE_MEMBER(name) Py name;
  CONCLAVE_PYTHON_OBJECTS(CONCLAVE_MEMBER)
#undef CONCLAVE_MEMBER
  Py none;
  Py type_error;
  Py value_error;
};

/// Filled by start_interpreter().
inline StableApi api{};

/// Loads and initialises the interpreter that `CONCLAVE_PYTHON` names, or else `python3`. Call it once. The calling
/// thread keeps the interpreter lock for good, so no other thread may use Python. Throws UserError.
void start_interpreter();

}  // namespace conclave::python

// The part of CPython's stable ABI (version 3.10 and later) that Conclave uses. It is declared here and resolved with
// dlsym(), so building needs no Python headers, and libpython is loaded only when a scenario names a Python file.
// The functions for contexts and the type of coroutines are public and the same in all these versions, but are not
// listed in the stable ABI. PyObject_VectorcallMethod is listed since version 3.12.
//
// The compiler cannot check these declarations against Python's headers. The event loop (python/loop/) takes some
// further shortcuts.
#pragma once

#include <cstddef>

namespace conclave::python {

struct PyObject {
  std::ptrdiff_t references;
  PyObject* type;
};
using Py = PyObject*;
using PySize = std::ptrdiff_t;

/// METH_FASTCALL and METH_KEYWORDS.
inline constexpr int kFastCall = 0x80, kWithKeywords = 0x2;
struct PyMethodDef {
  const char* name;
  Py (*function)(Py self, const Py* arguments, PySize count);
  int flags = kFastCall;
  const char* documentation = nullptr;
};

/// Py_tp_call and so on.
inline constexpr int kCallSlot = 50, kDeallocSlot = 52, kInitSlot = 60, kMethodsSlot = 64, kNewSlot = 65,
                     kTraverseSlot = 71, kFreeSlot = 74, kFinalizeSlot = 80;
struct PyTypeSlot {
  int slot;
  void* pointer;
};

/// Py_TPFLAGS_DISALLOW_INSTANTIATION, Py_TPFLAGS_BASETYPE and Py_TPFLAGS_HAVE_GC.
inline constexpr unsigned kNoConstructorFlag = 1u << 7, kBaseTypeFlag = 1u << 10, kCollectedFlag = 1u << 14;
struct PyTypeSpec {
  const char* name;
  int basic_size, item_size;
  unsigned flags;
  PyTypeSlot* slots;
};

// clang-format off
#define CONCLAVE_PYTHON_FUNCTIONS(F)                                   \
  F(Py_DecodeLocale, wchar_t*(const char*, std::size_t*))              \
  F(Py_SetProgramName, void(const wchar_t*))                           \
  F(Py_InitializeEx, void(int))                                        \
  F(Py_DecRef, void(Py))                                               \
  F(PyErr_Occurred, Py())                                              \
  F(PyErr_Clear, void())                                               \
  F(PyErr_Fetch, void(Py*, Py*, Py*))                                  \
  F(PyErr_NormalizeException, void(Py*, Py*, Py*))                     \
  F(PyErr_SetString, void(Py, const char*))                            \
  F(PyErr_SetObject, void(Py, Py))                                     \
  F(PyErr_Restore, void(Py, Py, Py))                                   \
  F(PyException_SetTraceback, int(Py, Py))                             \
  F(PyGC_Disable, int())                                               \
  F(PyGC_Enable, int())                                                \
  F(PyImport_AddModule, Py(const char*))                               \
  F(PyImport_ImportModule, Py(const char*))                            \
  F(PySys_GetObject, Py(const char*))                                  \
  F(PyEval_GetFrame, Py())                                             \
  F(PyFrame_GetCode, Py(Py))                                           \
  F(PyFrame_GetLineNumber, int(Py))                                    \
  F(PyThreadState_GetDict, Py())                                       \
  F(PyCFunction_NewEx, Py(PyMethodDef*, Py, Py))                       \
  F(PyObject_CallFunctionObjArgs, Py(Py, ...))                         \
  F(PyObject_Call, Py(Py, Py, Py))                                     \
  F(PyObject_VectorcallMethod, Py(Py, const Py*, std::size_t, Py))     \
  F(PyObject_GetAttr, Py(Py, Py))                                      \
  F(PyObject_SetAttr, int(Py, Py, Py))                                 \
  F(PyObject_GenericGetAttr, Py(Py, Py))                               \
  F(PyObject_GenericSetAttr, int(Py, Py, Py))                          \
  F(PyObject_GetAttrString, Py(Py, const char*))                       \
  F(PyObject_SetAttrString, int(Py, const char*, Py))                  \
  F(PyObject_Str, Py(Py))                                              \
  F(PyObject_IsTrue, int(Py))                                          \
  F(PyObject_Hash, PySize(Py))                                         \
  F(PyObject_GC_UnTrack, void(void*))                                  \
  F(PyIter_Send, int(Py, Py, Py*))                                     \
  F(PyType_FromSpec, Py(PyTypeSpec*))                                  \
  F(PyType_GenericAlloc, Py(Py, PySize))                               \
  F(PyType_IsSubtype, int(Py, Py))                                     \
  F(PyType_GetSlot, void*(Py, int))                                    \
  F(PyBool_FromLong, Py(long))                                         \
  F(PyLong_FromLongLong, Py(long long))                                \
  F(PyLong_FromUnsignedLongLong, Py(unsigned long long))               \
  F(PyLong_AsLongLong, long long(Py))                                  \
  F(PyLong_AsUnsignedLongLong, unsigned long long(Py))                 \
  F(PyNumber_Index, Py(Py))                                            \
  F(PyNumber_Add, Py(Py, Py))                                          \
  F(PyFloat_FromDouble, Py(double))                                    \
  F(PyFloat_AsDouble, double(Py))                                      \
  F(PyUnicode_DecodeUTF8, Py(const char*, PySize, const char*))        \
  F(PyUnicode_InternFromString, Py(const char*))                       \
  F(PyUnicode_AsUTF8AndSize, const char*(Py, PySize*))                 \
  F(PyUnicode_AsEncodedString, Py(Py, const char*, const char*))       \
  F(PyBytes_FromStringAndSize, Py(const char*, PySize))                \
  F(PyBytes_AsStringAndSize, int(Py, char**, PySize*))                 \
  F(PyTuple_New, Py(PySize))                                           \
  F(PyTuple_Size, PySize(Py))                                          \
  F(PyTuple_GetItem, Py(Py, PySize))                                   \
  F(PyTuple_SetItem, int(Py, PySize, Py))                              \
  F(PySequence_Tuple, Py(Py))                                          \
  F(PyList_New, Py(PySize))                                            \
  F(PyList_Append, int(Py, Py))                                        \
  F(PyList_Insert, int(Py, PySize, Py))                                \
  F(PyFrozenSet_New, Py(Py))                                           \
  F(PyDict_New, Py())                                                  \
  F(PyDict_GetItem, Py(Py, Py))                                        \
  F(PyDict_Next, int(Py, PySize*, Py*, Py*))                           \
  F(PyDict_SetItem, int(Py, Py, Py))                                   \
  F(PyContext_CopyCurrent, Py())                                       \
  F(PyContext_Enter, int(Py))                                          \
  F(PyContext_Exit, int(Py))                                           \
  F(PyCapsule_New, Py(void*, const char*, void (*)(Py)))               \
  F(PyCapsule_GetPointer, void*(Py, const char*))

#define CONCLAVE_PYTHON_OBJECTS(F)                                                                   \
  F(PyBool_Type) F(PyLong_Type) F(PyFloat_Type) F(PyUnicode_Type) F(PyBytes_Type) F(PyTuple_Type)    \
  F(PyList_Type) F(PyDict_Type) F(PyDictProxy_Type) F(PyCoro_Type) F(PySet_Type)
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
  /// False for a version above the newest tested one. No code may then rely on a layout outside the stable ABI.
  bool layouts_are_known;
  int minor_version;  ///< 11 for Python 3.11
};

/// Filled by start_interpreter().
inline StableApi api{};

template <class Function>
Function* slot_function(Py type, int slot) {
  return reinterpret_cast<Function*>(api.PyType_GetSlot(type, slot));
}
template <class Function>
PyTypeSlot type_slot(int slot, Function* function) {
  return {slot, reinterpret_cast<void*>(function)};
}

/// Loads and initialises the interpreter that `CONCLAVE_PYTHON` names, or else `python3`. Call it once. The calling
/// thread keeps the interpreter lock for good, so no other thread may use Python. Throws UserError.
void start_interpreter();

}  // namespace conclave::python

#include "python/loop/running_loop.hpp"

#include <pthread.h>

namespace conclave::python {

namespace {

/// The beginning of `_RunningLoopHolder` in Python 3.10 and 3.11.
struct LoopHolder {
  PyObject head;
  Py loop;
};

/// asyncio ignores a holder from before a fork().
bool holder_is_inherited = false;

}  // namespace

RunningLoop::RunningLoop(const Object& asyncio)
    : get_(asyncio["_get_running_loop"]), set_(asyncio["_set_running_loop"]) {
  ::pthread_atfork(nullptr, nullptr, [] { holder_is_inherited = true; });
}

Py* RunningLoop::held() const {
  // The other reference is asyncio's, until Python code sets the loop.
  const bool current = holder_ && holder_.get()->references == 2 && !holder_is_inherited;
  return current ? &reinterpret_cast<LoopHolder*>(holder_.get())->loop : nullptr;
}

Object RunningLoop::get() const {
  const Py* loop = held();
  return loop ? Object::borrow(*loop) : get_();
}

bool RunningLoop::set_in_place(Py loop) const {
  Py* place = held();
  if (place) api.Py_DecRef(std::exchange(*place, Object::borrow(loop).release()));
  return place != nullptr;
}

void RunningLoop::set(Py loop) {
  if (set_in_place(loop)) return;
  set_(loop);

  if (!has_holders_) return;
  Py holder = api.PyDict_GetItem(api.PyThreadState_GetDict(), interned<"__asyncio_running_event_loop__">());
  has_holders_ = holder && holder != loop && reinterpret_cast<LoopHolder*>(holder)->loop == loop;
  holder_ = has_holders_ ? Object::borrow(holder) : Object();
  holder_is_inherited = false;
}

void RunningLoop::clear() noexcept {
  if (set_in_place(api.none)) return;
  Py type = nullptr, value = nullptr, traceback = nullptr;
  api.PyErr_Fetch(&type, &value, &traceback);
  api.Py_DecRef(api.PyObject_CallFunctionObjArgs(set_.get(), api.none, Py{}));
  api.PyErr_Restore(type, value, traceback);
}

}  // namespace conclave::python

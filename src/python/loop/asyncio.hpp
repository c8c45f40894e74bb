// asyncio's handles, futures and tasks, as the event loop makes and uses them. They are instances of asyncio's own
// classes, so libraries cannot tell them from those of the standard loop. Tasks of our own would have to follow each
// version's rules for cancellation, and libraries read their private attributes.
//
// Bypassing asyncio's weak set of tasks, reading fields at their offsets and prefetching gain too little to justify
// more private layouts, and huge pages for Python's objects gain nothing.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "python/cpython/slot.hpp"
#include "python/loop/running_loop.hpp"

namespace conclave::python {

class Asyncio {
 public:
  /// The first call imports asyncio. Like the interpreter, the object is never destroyed.
  static Asyncio& get() {
    static auto* const only = new Asyncio();
    return *only;
  }

  /// A `context` of None stands for a copy of the current one.
  Object new_handle(Py loop, Py callback, std::span<const Py> arguments, Py context);
  Object new_timer_handle(Py loop, Py callback, std::span<const Py> arguments, Py context, Object when,
                          std::uint64_t number) const;
  bool is_cancelled(const Object& handle) const { return cancelled_.get(handle) != false_.get(); }
  /// Calls the callback in its context, and gives an exception to the loop's handler.
  void run(const Object& handle) const;
  /// Keeps the handle for new_handle(), if nothing else refers to it.
  void recycle(Object handle);

  /// `type` is asyncio.Future or a subclass, whose own `__init__` is not called.
  Object new_future(const Object& type, Py loop) const;
  Object new_hashed_future(Py loop, Object hash) const;
  /// The task's name is `Task-NUMBER`, unless the dict `options` has another. That dict may be null, and is changed.
  Object new_task(Py loop, Py coroutine, Object hash, std::uint64_t number, Object options) const;

  /// The module `conclave/_loop/_futures.py`, which has the cases that are rare enough to stay in Python.
  const Object helpers = Object::own(api.PyImport_ImportModule("conclave._loop._futures"));
  const Object module = helpers["asyncio"];
  const Object future_class = module["Future"];
  RunningLoop running_loop{module};

 private:
  static constexpr std::size_t kSpareHandlesMax = 64;
  using Initialiser = int(Py self, Py arguments, Py keywords);

  void fill(const Object& handle, Py loop, Py callback, std::span<const Py> arguments, Py context) const;

  const Object false_ = to_python(false), no_arguments_ = tuple_of({});
  /// The keywords of constructors, which each call overwrites.
  const Object future_options_ = Object::own(api.PyDict_New()), task_options_ = Object::own(api.PyDict_New());
  const Object handle_class_ = module["Handle"], timer_class_ = helpers["_TimerHandle"];
  const Object hashed_future_class_ = helpers["_Future"], task_class_ = helpers["_Task"];
  const Slot callback_{handle_class_, "_callback"}, arguments_{handle_class_, "_args"}, loop_{handle_class_, "_loop"};
  const Slot context_{handle_class_, "_context"}, cancelled_{handle_class_, "_cancelled"};
  const Slot traceback_{handle_class_, "_source_traceback"}, text_{handle_class_, "_repr"};
  const Slot when_{timer_class_, "_when"}, timer_number_{timer_class_, "number"};
  const Slot future_hash_{hashed_future_class_, "number"}, task_hash_{task_class_, "number"};
  Initialiser* const initialise_future_ = slot_function<Initialiser>(future_class.get(), kInitSlot);
  Initialiser* const initialise_task_ = slot_function<Initialiser>(task_class_.get(), kInitSlot);
  const PySize weak_references_offset_ = handle_class_["__weakrefoffset__"].as<PySize>();
  std::vector<Object> spare_handles_;
};

/// Sets the result, unless the future is done.
void resolve_future(const Object& future, Py result);

}  // namespace conclave::python

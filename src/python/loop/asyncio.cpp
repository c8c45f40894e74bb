#include "python/loop/asyncio.hpp"

#include <string>

#include "python/cpython/native.hpp"

namespace conclave::python {

void Asyncio::fill(const Object& handle, Py loop, Py callback, std::span<const Py> arguments, Py context) const {
  callback_.set(handle, Object::borrow(callback));
  arguments_.set(handle, arguments.empty() ? no_arguments_ : tuple_of(arguments));
  context_.set(handle, context == api.none ? Object::own(api.PyContext_CopyCurrent()) : Object::borrow(context));
  loop_.set(handle, Object::borrow(loop));
  cancelled_.set(handle, false_);
  traceback_.set(handle, none());
  text_.set(handle, none());
}

Object Asyncio::new_handle(Py loop, Py callback, std::span<const Py> arguments, Py context) {
  if (spare_handles_.empty()) spare_handles_.push_back(blank_instance(handle_class_));
  Object handle = std::move(spare_handles_.back());
  spare_handles_.pop_back();
  fill(handle, loop, callback, arguments, context);
  return handle;
}

void Asyncio::recycle(Object handle) {
  if (!api.layouts_are_known || handle.get()->references != 1 || handle.get()->type != handle_class_.get() ||
      spare_handles_.size() >= kSpareHandlesMax)
    return;
  if (*reinterpret_cast<Py*>(reinterpret_cast<char*>(handle.get()) + weak_references_offset_)) return;

  for (const Slot* slot : {&arguments_, &callback_, &context_, &loop_}) slot->set(handle, {});
  spare_handles_.push_back(std::move(handle));
}

Object Asyncio::new_timer_handle(Py loop, Py callback, std::span<const Py> arguments, Py context, Object when,
                                 std::uint64_t number) const {
  Object handle = blank_instance(timer_class_);
  fill(handle, loop, callback, arguments, context);
  when_.set(handle, std::move(when));
  timer_number_.set(handle, to_python(number));
  return handle;
}

void Asyncio::run(const Object& handle) const {
  // The callback may cancel its own handle, which drops these references.
  const Object callback = Object::borrow(callback_.get(handle)), arguments = Object::borrow(arguments_.get(handle));
  const Object context = Object::borrow(context_.get(handle));
  if (arguments.get()->type != api.PyTuple_Type || api.PyContext_Enter(context.get()) != 0) {
    api.PyErr_Clear();
    handle.call<"_run">();  // it reports the error, or accepts a substitute for a context
    return;
  }

  Py returned = api.PyObject_Call(callback.get(), arguments.get(), nullptr);
  const Object outcome = returned ? Object::own(returned) : take_exception();
  check_status(api.PyContext_Exit(context.get()));
  if (!returned) helpers.call<"callback_failed">(handle, outcome);
}

Object Asyncio::new_future(const Object& type, Py loop) const {
  Object future = blank_instance(type);
  check_status(api.PyDict_SetItem(future_options_.get(), interned<"loop">(), loop));
  check_status(initialise_future_(future.get(), no_arguments_.get(), future_options_.get()));
  return future;
}

Object Asyncio::new_hashed_future(Py loop, Object hash) const {
  Object future = new_future(hashed_future_class_, loop);
  future_hash_.set(future, std::move(hash));
  return future;
}

Object Asyncio::new_task(Py loop, Py coroutine, Object hash, std::uint64_t number, Object options) const {
  Py given_name = options ? api.PyDict_GetItem(options.get(), interned<"name">()) : nullptr;
  const Object name =
      given_name && as<bool>(given_name) ? Object::borrow(given_name) : to_python("Task-" + std::to_string(number));

  const Object arguments = tuple_of({&coroutine, 1});
  Object task = blank_instance(task_class_);
  task_hash_.set(task, std::move(hash));

  if (!options) options = task_options_;
  check_status(api.PyDict_SetItem(options.get(), interned<"loop">(), loop));
  check_status(api.PyDict_SetItem(options.get(), interned<"name">(), name.get()));
  check_status(initialise_task_(task.get(), arguments.get(), options.get()));
  return task;
}

void resolve_future(const Object& future, Py result) {
  if (!future.call<"done">().as<bool>()) future.call<"set_result">(result);
}

namespace {

/// `new_task` is for a private loop, whose hashes are its counts of objects.
const bool registered = add_native<0>("running_loop", [](Arguments) { return Asyncio::get().running_loop.get(); }) &&
                        add_native<4>("new_task", [](Arguments given) {
                          return Asyncio::get().new_task(given[0], given[1], Object::borrow(given[2]),
                                                         as<std::uint64_t>(given[2]), Object::borrow(given[3]));
                        });

}  // namespace

}  // namespace conclave::python

// asyncio.gather(), with the same results and the same order of callbacks. Unlike asyncio's, it reports the exceptions
// that it discards or holds back to `conclave/_loop/_futures.py`. The original marks an exception as taken when it
// discards it, and not when it holds it as a result.

#include <vector>

#include "python/cpython/native_class.hpp"
#include "python/loop/asyncio.hpp"

namespace conclave::python {

namespace {

/// The state of one call. Its Python object is the callback of each child.
class Gathering {
 public:
  Gathering(Py self, bool return_exceptions) : self_(self), return_exceptions_(return_exceptions) {}

  /// Returns the future of all results. Requires at least one awaitable.
  Object start(const std::vector<Object>& awaitables);
  void child_done(const Object& child);

  int traverse(int (*visit)(Py, void*), void* state) const {
    for (Py held : {self_->type, children_.get(), outer_.get()})
      if (const int status = held ? visit(held, state) : 0) return status;
    return 0;
  }

 private:
  void finish(const Object& last) const;

  Py self_;
  bool return_exceptions_;
  std::size_t unfinished_ = 0;
  Object children_;  ///< a list with the future of each argument
  Object outer_;     ///< null if an argument was rejected
};

/// `loop` is that of the earlier arguments, or None.
Object future_of_awaitable(const Object& awaitable, Object& loop) {
  const Asyncio& asyncio = Asyncio::get();
  if (is_coroutine(awaitable.get())) {
    if (loop.is_none()) loop = asyncio.running_loop.get();
    if (!loop.is_none()) return loop.call<"create_task">(awaitable);
  }
  const Object both = asyncio.helpers.call<"future_and_loop">(awaitable, loop);
  loop = tuple_item(both.get(), 1);
  return tuple_item(both.get(), 0);
}

Object Gathering::start(const std::vector<Object>& awaitables) {
  const Asyncio& asyncio = Asyncio::get();
  static const bool eager = asyncio.helpers["GATHERS_EAGERLY"].as<bool>();

  children_ = Object::own(api.PyList_New(0));
  Object loop = none();
  const Object futures = Object::own(api.PyDict_New());  // equal arguments share one
  std::vector<Object> done;
  for (const Object& awaitable : awaitables) {
    if (api.PyObject_Hash(awaitable.get()) == -1) throw Raised();  // the lookup would hide it
    Py known = api.PyDict_GetItem(futures.get(), awaitable.get());
    const Object child = known ? Object::borrow(known) : future_of_awaitable(awaitable, loop);
    check_status(api.PyList_Append(children_.get(), child.get()));
    if (known) continue;

    check_status(api.PyDict_SetItem(futures.get(), awaitable.get(), child.get()));
    if (child.get() != awaitable.get()) child.set_attribute<"_log_destroy_pending">(false);
    unfinished_++;
    if (eager && child.call<"done">().as<bool>()) {
      done.push_back(child);
    } else {
      child.call<"add_done_callback">(self_);
    }
  }

  outer_ = asyncio.new_future(asyncio.helpers.attribute<"_GatheringFuture">(), loop.get());
  outer_.set_attribute<"_children">(children_);
  outer_.set_attribute<"_cancel_requested">(false);
  for (const Object& child : done) child_done(child);
  return outer_;
}

void Gathering::child_done(const Object& child) {
  const Object& helpers = Asyncio::get().helpers;
  unfinished_--;
  if (!outer_ || outer_.call<"done">().as<bool>()) {
    helpers.call<"ended_after_gather">(child, outer_ ? outer_ : none());
    return;
  }

  if (!return_exceptions_) {
    const Object error =
        child.call<"cancelled">().as<bool>() ? child.call<"_make_cancelled_error">() : child.call<"exception">();
    if (!error.is_none()) {
      outer_.call<"set_exception">(error);
      return;
    }
  }

  if (unfinished_ == 0) return finish(child);
  if (return_exceptions_ && is_instance(child.get(), Asyncio::get().future_class.get()) &&
      child.attribute<"_log_traceback">().as<bool>())
    helpers.call<"held_by_gather">(child);
}

void Gathering::finish(const Object& last) const {
  const Object& helpers = Asyncio::get().helpers;
  if (outer_.attribute<"_cancel_requested">().as<bool>()) {
    outer_.call<"set_exception">(last.call<"_make_cancelled_error">());
    for (const Object& child : elements_of(children_.get())) helpers.call<"ended_after_gather">(child, outer_);
    return;
  }

  const Object results = Object::own(api.PyList_New(0));
  for (const Object& child : elements_of(children_.get())) {
    Object result =
        child.call<"cancelled">().as<bool>() ? helpers.call<"cancellation_of">(child) : child.call<"exception">();
    if (result.is_none()) {
      result = child.call<"result">();
    } else {
      helpers.call<"returned_by_gather">(result);
    }
    check_status(api.PyList_Append(results.get(), result.get()));
  }
  outer_.call<"set_result">(results);
}

using GatheringInstance = NativeInstance<Gathering>;

Py call_gathering(Py self, Py arguments, Py) {
  return result_for_python([&] { GatheringInstance::of(self).child_done(tuple_item(arguments, 0)); });
}

int traverse_gathering(Py self, int (*visit)(Py, void*), void* state) {
  return GatheringInstance::of(self).traverse(visit, state);
}

const bool registered = add_native<2>("gather", [](Arguments given) {
  static Py type = GatheringInstance::make_class(
                       "_conclave.Gathering", kCollectedFlag | kNoConstructorFlag,
                       {type_slot(kCallSlot, &call_gathering), type_slot(kTraverseSlot, &traverse_gathering)})
                       .release();
  const Object gathering = GatheringInstance::make(type, as<bool>(given[1]));
  return GatheringInstance::of(gathering.get()).start(elements_of(given[0]));
});

}  // namespace

}  // namespace conclave::python

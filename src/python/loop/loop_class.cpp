// The class `_conclave.Loop`, by which Python code uses an EventLoop.

#include <fmt/format.h>

#include "python/context.hpp"
#include "python/cpython/native_class.hpp"
#include "python/guards/clock_readings.hpp"
#include "python/loop/event_loop.hpp"

namespace conclave::python {

namespace {

/// The arguments of call_soon(), call_later() and call_at(). `time_name` is that of the first one of the last two.
struct ScheduledCall {
  ScheduledCall(const Call& call, Py time_name) : arguments(call.positional) {
    if (time_name) time = take_first();
    callback = take_first();
    call.for_keywords([&](Py name, Py value) {
      const auto is = [&](Py known) { return name == known || as<std::string>(name) == as<std::string>(known); };
      if (is(interned<"context">())) {
        context = value;
      } else if (!callback && is(interned<"callback">())) {
        callback = value;
      } else if (!time && time_name && is(time_name)) {
        time = value;
      } else {
        throw WrongType(fmt::format("unexpected keyword `{}`: expected only `context`", as<std::string>(name)));
      }
    });

    if (!callback) throw WrongType("the argument `callback` is missing");
    if (time_name && !time) throw WrongType(fmt::format("the argument `{}` is missing", as<std::string>(time_name)));
  }

  Py take_first() { return arguments.empty() ? nullptr : std::exchange(arguments, arguments.subspan(1)).front(); }

  std::span<const Py> arguments;
  Py time = nullptr, callback = nullptr, context = api.none;
};

template <PySize Count, class Body>
PyMethodDef loop_method(const char* name, Body body) {
  return native_method<EventLoop, Count>(name, body);
}

/// The methods of asyncio's interface.
std::vector<PyMethodDef> standard_loop_methods() {
  const auto call_soon = [](EventLoop& loop, const Call& call) {
    const ScheduledCall given(call, nullptr);
    return loop.call_soon(given.callback, given.arguments, given.context);
  };
  const auto call_later = [](EventLoop& loop, const Call& call) {
    const ScheduledCall given(call, interned<"delay">());
    return loop.call_at(EventLoop::deadline_after(given.time), given.callback, given.arguments, given.context);
  };
  const auto call_at = [](EventLoop& loop, const Call& call) {
    const ScheduledCall given(call, interned<"when">());
    return loop.call_at(Object::borrow(given.time), given.callback, given.arguments, given.context);
  };
  const auto create_task = [](EventLoop& loop, const Call& call) {
    if (call.positional.size() != 1) wrong_argument_count(1, std::ssize(call.positional));
    if (loop.has_task_factory) return loop.object().call<"_task_from_factory">(call.positional[0], call.keyword_dict());
    return loop.create_task(call.positional[0], TaskRole::background, call.keywords ? call.keyword_dict() : Object());
  };

  return {
      variadic_method<EventLoop>("call_soon", call_soon, "call_soon($self, /, callback, *args, context=None)\n--\n\n"),
      variadic_method<EventLoop>("call_soon_threadsafe", call_soon,
                                 "call_soon_threadsafe($self, /, callback, *args, context=None)\n--\n\n"),
      variadic_method<EventLoop>("call_later", call_later,
                                 "call_later($self, /, delay, callback, *args, context=None)\n--\n\n"),
      variadic_method<EventLoop>("call_at", call_at, "call_at($self, /, when, callback, *args, context=None)\n--\n\n"),
      variadic_method<EventLoop>("create_task", create_task, "create_task($self, coro, /, **options)\n--\n\n"),
      loop_method<0>("create_future", [](EventLoop& loop, Arguments) { return loop.create_future(); }),
      loop_method<0>("time",
                     [](EventLoop& loop, Arguments) {
                       note_clock_reading();
                       return loop.time();
                     }),
      loop_method<0>("get_debug", [](EventLoop& loop, Arguments) { return loop.debug; }),
      loop_method<0>("is_closed", [](EventLoop& loop, Arguments) { return loop.is_closed(); })};
}

/// The methods that only the package `conclave` calls.
std::vector<PyMethodDef> private_loop_methods() {
  const auto step = [](EventLoop& loop, const Call& call) {
    const ScheduledCall given(call, nullptr);
    loop.step([&] { return Object::own(api.PyObject_Call(given.callback, tuple_of(given.arguments).get(), nullptr)); });
  };
  const auto begin_sleep = [](EventLoop& loop, Arguments given) {
    const Object future = loop.create_private_future();
    return std::pair(loop.resolve_later(given[0], future), future);
  };

  return {
      variadic_method<EventLoop>("step", step),
      loop_method<0>("in_step", [](EventLoop& loop, Arguments) { return loop.in_step(); }),
      loop_method<1>("fail", [](EventLoop& loop, Arguments given) { loop.fail(Object::borrow(given[0])); }),
      loop_method<0>("new_number", [](EventLoop& loop, Arguments) { return loop.new_number(); }),
      loop_method<0>("create_private_future", [](EventLoop& loop, Arguments) { return loop.create_private_future(); }),
      loop_method<1>("create_critical_task",
                     [](EventLoop& loop, Arguments given) { return loop.create_task(given[0], TaskRole::critical); }),
      loop_method<1>("start_handler",
                     [](EventLoop& loop, Arguments given) { return loop.create_task(given[0], TaskRole::handler); }),
      loop_method<1>(
          "adopt_task",
          [](EventLoop& loop, Arguments given) { loop.adopt_task(Object::borrow(given[0]), TaskRole::background); }),
      loop_method<0>("tasks", [](EventLoop& loop, Arguments) { return loop.tasks(); }),
      loop_method<1>("begin_sleep", begin_sleep),
      loop_method<1>("cancel_timer",
                     [](EventLoop& loop, Arguments given) { loop.cancel_timer(as<std::uint64_t>(given[0])); }),
      loop_method<3>("begin_ask", [](EventLoop& loop,
                                     Arguments given) { return loop.asks.begin(loop, given[0], given[1], given[2]); }),
      loop_method<1>("end_ask",
                     [](EventLoop& loop, Arguments given) { loop.asks.end(loop, as<std::uint64_t>(given[0])); }),
      loop_method<1>("_run_first", [](EventLoop& loop, Arguments given) { loop.run_first(elements_of(given[0])); }),
      loop_method<0>("_restore_timers", [](EventLoop& loop, Arguments) { loop.restore_timers(); }),
      loop_method<1>("_set_debug", [](EventLoop& loop, Arguments given) { loop.debug = as<bool>(given[0]); }),
      loop_method<1>("_use_task_factory",
                     [](EventLoop& loop, Arguments given) { loop.has_task_factory = as<bool>(given[0]); }),
      loop_method<0>("_close", [](EventLoop& loop, Arguments) { loop.close(); }),
      loop_method<0>("_release", [](EventLoop& loop, Arguments) { loop.release(); })};
}

/// The only argument is the agent.
Py new_loop(Py type, Py arguments, Py) {
  return result_for_python([&] {
    return NativeInstance<EventLoop>::make(type, Asyncio::get(), tuple_item(arguments, 0).as<AgentId>(),
                                           Object::borrow(type)["may_block"].as<bool>());
  });
}

Py loop_class() {
  static Py type = [] {
    static std::vector<PyMethodDef> methods = standard_loop_methods();
    for (const PyMethodDef& method : private_loop_methods()) methods.push_back(method);
    methods.emplace_back();
    return NativeInstance<EventLoop>::make_class("_conclave.Loop", kBaseTypeFlag,
                                                 {type_slot(kNewSlot, &new_loop), {kMethodsSlot, methods.data()}})
        .release();
  }();
  return type;
}

const bool registered =
    add_native<0>("loop_class", [](Arguments) { return loop_class(); }) &&
    add_native<1>("set_collecting", [](Arguments given) { collecting_garbage = as<bool>(given[0]); });

}  // namespace

EventLoop* EventLoop::of(Py object) {
  return is_instance(object, loop_class()) ? &NativeInstance<EventLoop>::of(object) : nullptr;
}

}  // namespace conclave::python

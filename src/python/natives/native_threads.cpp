// Functions of `_conclave` for blocking code (conclave/_loop/_threads.py).

#include <alloca.h>

#include <cstddef>

#include "python/context.hpp"
#include "python/cpython/native.hpp"

namespace conclave::python {

namespace {

/// A greenlet runs at the addresses at which it began, and moves whatever else is there to the heap. Its code uses the
/// step's view and outbox, which are on the stack, so it must begin below the frames of every later step.
[[gnu::noinline]] Object call_deep_in_stack(Py function) {
  constexpr std::size_t kGapBytes = std::size_t{1} << 19;
  auto* gap = static_cast<volatile char*>(alloca(kGapBytes));
  Object result = Object::borrow(function)();
  asm volatile("" : : "r"(gap) : "memory");  // or the compiler removes the gap
  return result;
}

AgentId running_agent() {
  const Context* context = ContextScope::current();
  return context && context->view ? context->self : kNobody;
}

const bool registered = add_native<1>("deep_in_stack", [](Arguments given) { return call_deep_in_stack(given[0]); }) &&
                        add_native<0>("running_agent", [](Arguments) { return running_agent(); });

}  // namespace

}  // namespace conclave::python

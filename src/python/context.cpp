#include "python/context.hpp"

#include "core/user_error.hpp"

namespace conclave::python {

Context& current_step() {
  Context* context = ContextScope::current();
  if (context && context->out) return *context;
  throw UserError("this is only possible in a step of an agent, a layer or a behaviour");
}

RecordPtr known_record(Py object) {
  if (const Context* context = ContextScope::current()) {
    if (object == context->input.object.get()) return context->input.record;
    if (object == context->last_signed.object.get()) return context->last_signed.record;
  }
  if (object == api.none) wrong_type(object, "a message");
  return as<RecordPtr>(object);
}

}  // namespace conclave::python

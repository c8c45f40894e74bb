#include "python/context.hpp"

#include "core/user_error.hpp"
#include "python/declarations/records.hpp"

namespace conclave::python {

Context& current_step() {
  Context* context = ContextScope::current();
  if (context && context->out) return *context;
  throw UserError("this is only possible in a step of an agent, a layer or a behaviour");
}

RecordPtr unchanged_record(Py object) {
  const Context* context = ContextScope::current();
  if (!context) return nullptr;

  for (const KnownRecord* known : {&context->input, &context->last_signed}) {
    if (object != known->object.get()) continue;
    const bool changed =
        has_mutable_object(*known->record) && as<RecordPtr>(object)->encode().bytes != known->record->encode().bytes;
    return changed ? nullptr : known->record;
  }
  return nullptr;
}

RecordPtr known_record(Py object) {
  if (RecordPtr known = unchanged_record(object)) return known;
  if (object == api.none) wrong_type(object, "a message");
  return as<RecordPtr>(object);
}

}  // namespace conclave::python

// The functions behind `conclave.consensus.Service`: pending requests, execution, and replies to clients.

#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/service.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"

namespace conclave::python {

namespace {

Service& current_service() {
  std::shared_ptr<void>* state = current_step().family_state;
  if (!state) throw WrongType("only a protocol has a service");
  if (!*state) *state = std::make_shared<Service>();
  return *static_cast<Service*>(state->get());
}

/// Returns null unless the object is of this kind, as for a field that a Byzantine agent has left empty.
template <class Kind>
std::shared_ptr<const Kind> record_if(Py object) {
  const RecordPtr record = as<RecordPtr>(object);
  return record && record->as<Kind>() ? std::static_pointer_cast<const Kind>(record) : nullptr;
}

BatchPtr complete_batch(Py object) {
  BatchPtr batch = record_if<Batch>(object);
  if (!batch || !batch->complete()) wrong_type(object, "a batch that Service.authentic() accepts");
  return batch;
}

void admit_request(Py object) {
  const auto request = record_if<ClientRequest>(object);
  if (!request) wrong_type(object, "a client's request");
  current_service().admit(*current_step().view, request, *current_step().out);
}

bool is_authentic(Py object, std::uint64_t most) {
  const BatchPtr batch = record_if<Batch>(object);
  if (!batch || !batch->complete() || batch->requests.size() > most) return false;
  for (const ClientRequestPtr& request : batch->requests)
    if (!current_service().authentic(*current_step().view, request)) return false;
  return true;
}

void execute_batch(std::uint64_t view, std::uint64_t slot, const BatchPtr& batch) {
  const Context& step = current_step();
  current_service().execute(*step.view, view, slot, batch->digest(), batch->requests, *step.out);
}

const bool registered =
    add_native<1>("service_admit", [](Arguments given) { admit_request(given[0]); }) &&
    add_native<0>("service_waiting", [](Arguments) { return current_service().waiting(); }) &&
    add_native<1>("service_batch",
                  [](Arguments given) -> RecordPtr {
                    return share(Batch{.requests = current_service().batch(as<std::size_t>(given[0]), {})});
                  }) &&
    add_native<1>("service_digest", [](Arguments given) { return complete_batch(given[0])->digest(); }) &&
    add_native<2>("service_authentic",
                  [](Arguments given) { return is_authentic(given[0], as<std::uint64_t>(given[1])); }) &&
    add_native<3>("service_execute", [](Arguments given) {
      execute_batch(as<std::uint64_t>(given[0]), as<std::uint64_t>(given[1]), complete_batch(given[2]));
    });

}  // namespace

}  // namespace conclave::python

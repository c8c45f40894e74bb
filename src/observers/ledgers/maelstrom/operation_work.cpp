#include "observers/ledgers/maelstrom/operation_work.hpp"

#include <string>

#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_recorder.hpp"

namespace conclave {

namespace {

const EventWork& operations_of_run(const RunFacts& facts) {
  return facts.work->source<OperationWork>(facts);
}

const bool registered = [] {
  event_work_kinds().push_back({.family = "maelstrom", .source = operations_of_run});
  return true;
}();

}  // namespace

OperationWork::OperationWork(const RunFacts& facts)
    : faults_(facts),
      account_({.name = std::string(kOperationsWork),
                .definition = "an operation, offered when its client invokes it and completed by `ok` or by an error "
                              "that is a regular answer"},
               faults_, [this](Time, const WorkAccount::Visit& visit) { operations_.each(visit); }) {}

void OperationWork::observe(const Event& event) {
  faults_.observe(event);
  if (event.kind != EventKind::emitted) return;

  final_reads_.observe(event);
  if (const auto* begun = event.record->as<OperationBegun>()) {
    operations_.start({index(event.agent), begun->process},
                      {.owner = event.agent, .number = ++begun_, .offered = event.time, .started = event.time});
  } else if (const auto* ended = event.record->as<OperationEnded>()) {
    // An abort is an answer. A history without error codes cannot say that a conflict has caused it.
    const bool is_abort = ended->function == "txn" && ended->end == kFail && ended->problem.empty();
    operations_.end({index(event.agent), ended->process}, event, is_abort || is_completed(*ended));
  }
}

std::vector<Advisory> OperationWork::warnings() const {
  if (!final_reads_.all_failed()) return {};
  return {Advisory("no_final_read", "no final read succeeded, so the final state of the nodes was not checked")};
}

}  // namespace conclave

// How Maelstrom events appear in reports and time series.

#include "core/reporting.hpp"

#include "words/maelstrom/events.hpp"

namespace conclave {

namespace {

bool track_maelstrom_work(const Event& event, const Roster&, WorkLog& log) {
  const Record& record = *event.record;
  const std::uint64_t agent = index(event.agent);
  if (const auto* asked = record.as<OperationBegun>()) {
    log.begin("operations", {agent, asked->process});
  } else if (const auto* answered = record.as<OperationEnded>()) {
    log.end("operations", {agent, answered->process}, is_completed(*answered));
  } else {
    return false;
  }
  return true;
}

bool register_maelstrom_reporting() {
  add_work_tracker(track_maelstrom_work);
  return add_phrases({
      {"operation_begun", "invokes {function} {value}"},
      {"operation_ended", "completes {function}: {end}, {value}"},
      {"program_fault", "fails: {problem}"},
  });
}

const bool registered = register_maelstrom_reporting();

}  // namespace

}  // namespace conclave

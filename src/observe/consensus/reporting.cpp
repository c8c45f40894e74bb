// How consensus events appear in reports and time series.

#include "core/reporting.hpp"

#include "words/consensus/broadcast_events.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

bool track_consensus_work(const Event& event, const Roster& roster, WorkLog& log) {
  const Record& record = *event.record;
  const std::uint64_t agent = index(event.agent);
  if (const auto* issued = record.as<RequestIssued>()) {
    log.begin("requests", {agent, issued->request});
  } else if (const auto* completed = record.as<RequestCompleted>()) {
    log.end("requests", {agent, completed->request});
  } else if (const auto* started = record.as<BroadcastStarted>()) {
    log.begin("broadcasts", {agent, started->number});
  } else if (const auto* delivered = record.as<BroadcastDelivered>()) {  // the first honest agent counts
    if (roster.truthful(event.agent)) log.end("broadcasts", {index(delivered->origin), delivered->number});
  } else {
    return false;
  }
  return true;
}

bool register_consensus_reporting() {
  add_work_tracker(track_consensus_work);
  return add_phrases({
      {"accused", "accuses {@accused} of Byzantine behaviour"},
      {"broadcast_delivered", "delivers broadcast {number} of {@origin}"},
      {"broadcast_refused", "rejects broadcast {number} of {@origin}: {reason}"},
      {"broadcast_started", "begins broadcast {number}"},
      {"certified", "has seen a quorum for {digest} ({phase}, slot {sequence}, view {view})"},
      {"decided", "decides {digest} for slot {sequence} in view {view}"},
      {"executed", "executes request {request} of {@client} at slot {sequence}"},
      {"log_recovered", "recovers its log up to slot {sequence}"},
      {"phase_timed_out", "times out (phase {phase}, view {view})"},
      {"proposal_refused", "rejects what {@proposer} proposes for slot {sequence}: {reason}"},
      {"proposed", "proposes {digest} for slot {sequence} in view {view}"},
      {"read_served", "answers read {request} of {@client} from its state at slot {sequence} (view {view}, {basis})"},
      {"request_completed", "completes request {request}"},
      {"request_issued", "issues request {request}"},
      {"view_entered", "enters view {view}"},
      {"voted", "votes for {digest} ({phase}, slot {sequence}, view {view})"},
  });
}

const bool registered = register_consensus_reporting();

}  // namespace

}  // namespace conclave

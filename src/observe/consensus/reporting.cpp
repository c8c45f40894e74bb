// How consensus events appear in reports.

#include "core/reporting.hpp"

namespace conclave {
namespace {

const bool registered = add_phrases({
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

}  // namespace
}  // namespace conclave

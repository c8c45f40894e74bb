// How consensus events appear in reports.

#include "core/reporting.hpp"

#include "core/work/work_path.hpp"

namespace conclave {
namespace {

const bool registered = add_phrases({
    {"accused", "accuses {@accused} of Byzantine behaviour"},
    {"broadcast_delivered", "delivers broadcast {number} of {@origin}"},
    {"broadcast_refused", "rejects broadcast {number} of {@origin}: {reason}"},
    {"broadcast_started", "begins broadcast {number}"},
    {"batch_limit_changed", "finds that batches of up to {bytes} bytes suit its transport"},
    {"bundle_issued", "packs {transactions} of its transactions into request {request}"},
    {"bundle_stored", "stores bundle {request} of {@author}"},
    {"certified", "has seen a quorum for {digest} ({phase}, slot {sequence}, view {view})"},
    {"change_decided", "decides stage {stage} of the members in slot {sequence}"},
    {"command_submitted", "submits request {request} to the group of {@group_first}"},
    {"decided", "decides {digest} for slot {sequence} in view {view}"},
    {"executed", "executes request {request} of {@client} at slot {sequence}"},
    {"group_addressed", "turns to the group of {@group_first}"},
    {"log_recovered", "recovers its log up to slot {sequence}"},
    {"phase_timed_out", "times out (phase {phase}, view {view})"},
    {"proposal_attached", "offers the proposal {proposal} as request {request}"},
    {"proposal_refused", "rejects what {@proposer} proposes for slot {sequence}: {reason}"},
    {"proposed", "proposes {digest} for slot {sequence} in view {view}"},
    {"read_served", "answers read {request} of {@client} from its state at slot {sequence} (view {view}, {basis})"},
    {"refusal_accepted", "accepts the refusal of request {request}: {reason}"},
    {"request_completed", "completes request {request}"},
    {"request_issued", "issues request {request}"},
    {"request_queued", "queues request {request}"},
    {"stage_configured", "counts votes by stage {stage} of the members, from slot {sequence} of its log"},
    {"view_entered", "enters view {view}"},
    {"voted", "votes for {digest} ({phase}, slot {sequence}, view {view})"},
});

const bool consensus_stages_registered =
    add_work_path({.family = "consensus",
                   .thing = "request",
                   .name = "request {0} of {1}",
                   .stages = {{"", "", "", "its turn in the client", WorkStage::Mark::offer, true},
                              {"request_issued", "", "request", "a leader to propose it"},
                              {"proposed", "", "", "a quorum of votes", WorkStage::Mark::of_slot},
                              {"decided", "", "", "earlier slots to be executed", WorkStage::Mark::of_slot},
                              {"executed", "client", "request", "enough replies"},
                              {"request_completed", "", "request"}}}) &&
    add_work_path({.family = "consensus",
                   .thing = "broadcast",
                   .name = "broadcast {0} of {1}",
                   .stages = {{"broadcast_started", "", "number", "a quorum of votes"},
                              {"broadcast_delivered", "origin", "number", "", WorkStage::Mark::at_receiver}},
                   .needs_kind = true});

}  // namespace
}  // namespace conclave

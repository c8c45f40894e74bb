// How delivery events appear in reports.

#include "core/reporting.hpp"

#include "core/work/work_path.hpp"

namespace conclave {
namespace {

const bool registered = add_phrases({
    {"buffer_level", "holds {level|message} in {buffer}"},
    {"dead_lettered", "dead-letters a {message} for {@to}: {reason}"},
    {"gap_skipped", "skips messages {first} to {last} of {@from}: {reason}"},
    {"handler_returned", "finishes a handler that has waited"},
    {"handler_started", "waits in its handler of a message from {@from}"},
    {"message_accepted", "has its message {number} to {@to} on disk"},
    {"message_at_risk", "takes message {message.number} of {@message.author}, which a restart can now lose"},
    {"message_received", "delivers message {message.number} of {@message.author}"},
    {"message_selected", "sends a {message} under rule {rule} of `messages`"},
    {"message_settled", "learns that its message {number} to {@to} is {state}"},
    {"message_submitted", "submits message {number}"},
    {"messages_discarded", "discards {count|waiting message} that {@from} has given up"},
    {"retransmitted", "retransmits to {@to}, attempt {attempt}"},
    {"sequence_violation", "sees a {kind} from {@from}: {received} where {expected} was due"},
});

const bool delivery_stages_registered = add_work_path(
    {.family = "delivery",
     .thing = "message",
     .name = "message {0} of {1}",
     .stages = {{"message_submitted", "", "number", "its arrival"},
                {"message_held", "", "", "an earlier message", WorkStage::Mark::consequence, true},
                {"message_received", "message.author", "message.number", "", WorkStage::Mark::at_receiver}},
     .needs_kind = true});

}  // namespace
}  // namespace conclave

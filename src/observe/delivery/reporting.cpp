// How delivery events appear in reports.

#include "core/reporting.hpp"

namespace conclave {
namespace {

const bool registered = add_phrases({
    {"buffer_level", "holds {level} messages in {buffer}"},
    {"dead_lettered", "dead-letters a {message} for {@to}: {reason}"},
    {"gap_skipped", "skips messages {first} to {last} of {@from}: {reason}"},
    {"message_received", "delivers message {message.number} of {@message.author}"},
    {"message_settled", "learns that its message {number} to {@to} is {state}"},
    {"message_submitted", "submits message {number}"},
    {"retransmitted", "retransmits to {@to}, attempt {attempt}"},
    {"sequence_violation", "sees a {kind} from {@from}: {received} where {expected} was due"},
});

}  // namespace
}  // namespace conclave

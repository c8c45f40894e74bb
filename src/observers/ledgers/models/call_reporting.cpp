// How the events of model calls appear in reports.

#include "core/reporting.hpp"
#include "core/work/work_path.hpp"
#include "words/models/placeholder_counted.hpp"

namespace conclave {
namespace {

const bool registered = add_phrases({
    {"call_admitted",
     "admits call {id.number} of {@caller} to {model}, with {tokens.input} input and {tokens.output} output tokens"},
    {"call_closed", "ends call {id.number} of {@caller} to {model} ({result})"},
    {"call_ended", "ends its call {id.number} ({result})"},
    {"call_refused", "refuses call {id.number} of {@caller} to {model} ({reason})"},
    {"call_sent", "sends call {id.number} of conversation {conversation} to {model} at {@provider} (retry {retry})"},
    {"call_streamed", "has the reply to its call {id.number} up to token {generated}"},
    {"conversation_began", "begins conversation {conversation} ({purpose})"},
    {"conversation_ended", "ends conversation {conversation} ({result})"},
    {"conversation_paused", "pauses conversation {conversation} for {~duration} ({reason})"},
    // Only Python emits this event, and finds it by name.
    {PlaceholderCounted().type->name, "knows no length for a reply, and counts that of a placeholder"},
    {"provider_avoided", "avoids {model} at {@provider} for {~duration}"},
    {"provider_started", "starts with its full allowances, and has billed nothing"},
});

const bool conversation_stages_registered =
    add_work_path({.family = "models",
                   .thing = "",
                   .name = "conversation {0} of {1}",
                   .stages = {{"conversation_began", "", "conversation", "the replies to its calls"},
                              {"conversation_ended", "", "conversation"}},
                   .needs_kind = true});

}  // namespace
}  // namespace conclave

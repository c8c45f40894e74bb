// How delivery events appear in reports and time series.

#include "core/reporting.hpp"

#include "words/delivery/events.hpp"

namespace conclave {

namespace {

bool track_delivery_work(const Event& event, const Roster&, WorkLog& log) {
  const Record& record = *event.record;
  const std::uint64_t agent = index(event.agent);
  if (const auto* submitted = record.as<MessageSubmitted>()) {
    submitted->to.each(event.agent, [&](AgentId to) {
      log.begin("messages", {agent, submitted->life, submitted->number, index(to)});
    });
  } else if (const auto* received = record.as<MessageReceived>()) {
    const MessageName& message = received->message;
    log.end("messages", {index(message.author), message.life, message.number, agent});
  } else if (const auto* settled = record.as<MessageSettled>()) {
    if (settled->state != "delivered")
      log.end("messages", {agent, settled->life, settled->number, index(settled->to)}, false);
  } else {
    return false;
  }
  return true;
}

bool register_delivery_reporting() {
  add_work_tracker(track_delivery_work);
  return add_phrases({
      {"buffer_level", "holds {level} messages in {buffer}"},
      {"dead_lettered", "dead-letters a {message} for {@to}: {reason}"},
      {"gap_skipped", "skips messages {first} to {last} of {@from}: {reason}"},
      {"message_received", "delivers message {message.number} of {@message.author}"},
      {"message_settled", "learns that its message {number} to {@to} is {state}"},
      {"message_submitted", "submits message {number}"},
      {"retransmitted", "retransmits to {@to}, attempt {attempt}"},
      {"sequence_violation", "sees a {kind} from {@from}: {received} where {expected} was due"},
  });
}

const bool registered = register_delivery_reporting();

}  // namespace

}  // namespace conclave

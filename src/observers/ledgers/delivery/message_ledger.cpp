#include "observers/ledgers/delivery/message_ledger.hpp"

#include <algorithm>

#include "observe/fault_timeline.hpp"
#include "words/delivery/policy_events.hpp"

namespace conclave {

bool MessageLedger::reads_record(const RecordType& kind) const {
  return is_kind_among<MessageSubmitted, MessageReceived, MessageSettled, MessageAccepted, MessageAtRisk,
                       FaultInjected>(kind);
}

void MessageLedger::observe(const Event& event) {
  const Record& record = *event.record;
  if (const auto* submitted = record.as<MessageSubmitted>()) {
    const Copy copy{.submitted = event.time,
                    .event = event.number,
                    .is_best_effort = submitted->order == MessageOrder::best_effort,
                    .is_selected = submitted->rule.has_value(),
                    .rule = submitted->rule.value_or(0)};
    has_entered_ = book_.submit(event.agent, *submitted, copy);
  } else if (const auto* received = record.as<MessageReceived>()) {
    on_received(event, *received);
  } else if (const auto* settled = record.as<MessageSettled>()) {
    on_settled(event, *settled);
  } else if (const auto* accepted = record.as<MessageAccepted>()) {
    if (Copy* const copy = find({event.agent, accepted->life, accepted->number}, accepted->to)) copy->accepted = true;
  } else if (const auto* at_risk = record.as<MessageAtRisk>()) {
    find(at_risk->message, event.agent);
  } else if (loses_state_in(event, roster_, StateOwner::delivery_layers)) {
    incarnations_[event.agent]++;
  }
}

MessageLedger::Copy* MessageLedger::find(const MessageName& message, AgentId to) {
  Copy* const copy = book_.find(message, to);
  before_ = copy ? std::optional(*copy) : std::nullopt;
  return copy;
}

void MessageLedger::on_received(const Event& event, const MessageReceived& received) {
  Copy* const copy = find(received.message, event.agent);
  if (!copy) return;
  copy->incarnation = incarnation(event.agent);
  if (copy->received) return;
  copy->received = true;
  copy->took = event.time - copy->submitted;
  copy->event = 0;
  longest_latency_ = std::max(longest_latency_, copy->took);
}

void MessageLedger::on_settled(const Event& event, const MessageSettled& settled) {
  Copy* const copy = find({event.agent, settled.life, settled.number}, settled.to);
  if (!copy) return;
  if (settled.state == "delivered") {
    copy->confirmed = true;
    return;
  }
  if (copy->is_open()) copy->took = event.time - copy->submitted;
  copy->given_up = true;
}

}  // namespace conclave

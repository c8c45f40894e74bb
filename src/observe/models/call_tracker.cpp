#include "observe/models/call_tracker.hpp"

namespace conclave {

CallChange CallTracker::observe(const Event& event) {
  using Stage = TrackedCall::Stage;
  const Record& record = *event.record;
  if (const auto* sent = record.as<CallSent>()) return on_sent(event, *sent);
  if (const auto* ended = record.as<CallEnded>()) return on_ended(event, *ended);
  if (const auto* admitted = record.as<CallAdmitted>())
    return at_provider(event, admitted->caller, admitted->id, Stage::admitted, {});
  if (const auto* refused = record.as<CallRefused>())
    return at_provider(event, refused->caller, refused->id, Stage::refused, {});
  if (const auto* closed = record.as<CallClosed>()) {
    const Stage stage = closed->result == name(CallResult::replied) ? Stage::replied : Stage::dropped;
    return at_provider(event, closed->caller, closed->id, stage, {closed->cost});
  }
  if (const auto* began = record.as<ConversationBegan>()) {
    auto conversation = std::make_shared<TrackedConversation>(TrackedConversation{
        event.agent, std::static_pointer_cast<const ConversationBegan>(event.record), event.time, event.number});
    callers_[index(event.agent)].conversations[{began->session, began->conversation}] = conversation;
    return {.conversation = std::move(conversation)};
  }
  if (const auto* ended = record.as<ConversationEnded>())
    if (auto node = callers_[index(event.agent)].conversations.extract({ended->session, ended->conversation}))
      return {.conversation = std::move(node.mapped())};
  return {};
}

CallChange CallTracker::on_sent(const Event& event, const CallSent& sent) {
  Caller& caller = callers_[index(event.agent)];
  TrackedCall call{.conversation = nullptr,
                   .sent = std::static_pointer_cast<const CallSent>(event.record),
                   .provider = sent.provider,
                   .sent_at = event.time};
  if (const auto open = caller.conversations.find({sent.id.session, sent.conversation});
      open != caller.conversations.end()) {
    call.conversation = open->second;
    call.conversation->calls_open++;
  }
  const auto [at, fresh] = caller.calls.try_emplace(sent.id, call);
  return {fresh ? std::nullopt : std::optional(at->second), std::move(call.conversation)};
}

CallChange CallTracker::on_ended(const Event& event, const CallEnded& ended) {
  auto& calls = callers_[index(event.agent)].calls;
  const auto at = calls.find(ended.id);
  if (at == calls.end()) return {};
  TrackedCall& call = at->second;
  CallChange change{call, call.conversation};
  if (!std::exchange(call.ended, true) && call.conversation) {
    TrackedConversation& conversation = *call.conversation;
    conversation.calls_open--;
    if (ended.result == name(CallResult::replied)) {
      conversation.served += event.time - call.sent_at;
      conversation.first_served = std::min(conversation.first_served, call.sent_at);
    }
  }
  if (call.provider_done()) calls.erase(at);
  return change;
}

CallChange CallTracker::at_provider(const Event& event, AgentId caller, CallId id, TrackedCall::Stage stage,
                                    Money billed) {
  if (index(caller) >= callers_.size()) return {};
  auto& calls = callers_[index(caller)].calls;
  const auto at = calls.find(id);
  if (at == calls.end() || at->second.provider != event.agent) return {};
  TrackedCall& call = at->second;
  CallChange change{call, call.conversation};
  call.stage = stage;
  call.billed += billed;
  if (call.conversation) call.conversation->billed += billed;
  if (call.ended && call.provider_done()) calls.erase(at);
  return change;
}

}  // namespace conclave

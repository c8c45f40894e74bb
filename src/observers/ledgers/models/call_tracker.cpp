#include "observers/ledgers/models/call_tracker.hpp"

#include <algorithm>

#include "core/dispatch_to.hpp"
#include "core/faults/fault_events.hpp"
#include "words/models/answer_events.hpp"
#include "words/models/placeholder_counted.hpp"
#include "words/models/review_inverted.hpp"

namespace conclave {

bool is_tracked_record(const RecordType& kind) {
  return is_kind_among<CallSent, CallEnded, CallAdmitted, CallClosed, CallRefused, CallStreamed, ConversationBegan,
                       ConversationEnded, ConversationPaused, ProviderStarted, AnswerGiven, ReviewGiven, ReviewInverted,
                       ResultWanted, ResultAccepted, ResultAbandoned, TaskCompleted, PlaceholderCounted, FaultInjected>(
      kind);
}

void CallTracker::observe(const Event& event) {
  using Stage = TrackedCall::Stage;
  change_.call.reset();
  change_.conversation = nullptr;

  const auto key_of = [](const auto& call) { return Key{index(call.caller), call.id.session, call.id.number}; };
  dispatch_to(
      *event.record, [&](const CallSent& sent) { on_sent(event, sent); },
      [&](const CallEnded& ended) { on_ended(event, ended); },
      [&](const CallAdmitted& admitted) { at_provider(event, key_of(admitted), Stage::admitted, {}); },
      [&](const CallClosed& closed) {
        const bool replied = closed.result == name(CallResult::replied);
        at_provider(event, key_of(closed), replied ? Stage::replied : Stage::dropped, {closed.cost});
      },
      [&](const CallRefused& refused) { at_provider(event, key_of(refused), Stage::refused, {}); },
      [&](const ConversationBegan& began) { on_began(event, began); },
      [&](const ConversationEnded& ended) {
        close({index(event.agent), ended.session, ended.conversation});
      },
      [&](const ConversationPaused& paused) { on_paused(event, paused); },
      [&](const CallStreamed& streamed) {
        if (TrackedCall* call = calls_.find({index(event.agent), streamed.id.session, streamed.id.number}))
          call->streamed_at = event.time;
      });
}

void CallTracker::on_began(const Event& event, const ConversationBegan& began) {
  const Key key{index(event.agent), began.session, began.conversation};
  close(key);

  if (free_slots_.empty()) {
    free_slots_.push_back(static_cast<std::uint32_t>(conversations_.size()));
    conversations_.emplace_back();
  }
  const std::uint32_t slot = free_slots_.back();
  free_slots_.pop_back();

  conversations_[slot] = {.caller = event.agent,
                          .slot = slot,
                          .began = std::static_pointer_cast<const ConversationBegan>(event.record),
                          .began_at = event.time,
                          .began_in = event.number};
  change_.conversation = open_[key] = &conversations_[slot];
}

void CallTracker::on_paused(const Event& event, const ConversationPaused& paused) {
  TrackedConversation** open = open_.find({index(event.agent), paused.session, paused.conversation});
  if (!open) return;
  TrackedConversation& conversation = **open;
  const bool tool = paused.reason == kPausedForTool;
  Time& paused_until = tool ? conversation.tool_until : conversation.paced_until;
  paused_until = event.time + paused.duration;
  if (tool) conversation.served += paused.duration;
  change_.conversation = &conversation;
}

void CallTracker::on_sent(const Event& event, const CallSent& sent) {
  auto model = std::ranges::find(models_, sent.model);
  if (model == models_.end()) model = models_.insert(model, sent.model);
  TrackedConversation** open = open_.find({index(event.agent), sent.id.session, sent.conversation});
  TrackedConversation* conversation = open ? *open : nullptr;

  const auto [call, fresh] = calls_.insert({index(event.agent), sent.id.session, sent.id.number},
                                           {.conversation = conversation,
                                            .sent_at = event.time,
                                            .timeout = sent.timeout,
                                            .provider = sent.provider,
                                            .model = static_cast<std::uint32_t>(model - models_.begin())});
  if (!fresh) change_.call = *call;

  if (!conversation) return;
  conversation->calls_open++;
  conversation->references += fresh ? 1 : 0;
  change_.conversation = conversation;
}

void CallTracker::on_ended(const Event& event, const CallEnded& ended) {
  const Key key{index(event.agent), ended.id.session, ended.id.number};
  TrackedCall* call = calls_.find(key);
  if (!call) return;
  change_ = {*call, call->conversation};

  if (!std::exchange(call->ended, true) && call->conversation) {
    TrackedConversation& conversation = *call->conversation;
    conversation.calls_open--;
    if (ended.result == name(CallResult::replied)) {
      conversation.served += event.time - call->sent_at;
      conversation.first_served = std::min(conversation.first_served, call->sent_at);
    }
  }
  if (call->provider_done()) forget(key, *call);
}

void CallTracker::at_provider(const Event& event, const Key& key, TrackedCall::Stage stage, Money billed) {
  TrackedCall* call = calls_.find(key);
  if (!call || call->provider != event.agent) return;
  change_ = {*call, call->conversation};
  call->stage = stage;
  call->billed += billed;
  if (call->conversation) call->conversation->billed += billed;
  if (call->ended && call->provider_done()) forget(key, *call);
}

void CallTracker::close(const Key& conversation) {
  TrackedConversation** open = open_.find(conversation);
  if (!open) return;
  change_.conversation = *open;
  release(*open);
  open_.erase(conversation);
}

void CallTracker::forget(const Key& key, const TrackedCall& call) {
  release(call.conversation);
  calls_.erase(key);
}

void CallTracker::release(TrackedConversation* conversation) {
  if (conversation && --conversation->references == 0) free_slots_.push_back(conversation->slot);
}

}  // namespace conclave

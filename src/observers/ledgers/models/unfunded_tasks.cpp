#include "observers/ledgers/models/unfunded_tasks.hpp"

#include "words/models/events.hpp"

namespace conclave {

bool UnfundedTasks::reads_record(const RecordType& kind) {
  return is_kind_among<ConversationBegan, CallEnded, ConversationEnded>(kind);
}

void UnfundedTasks::observe(const Event& event) {
  const AgentId caller = event.agent;
  if (const auto* began = event.record->as<ConversationBegan>()) {
    OwnedTask task = began->part_of;
    if (task.task == 0) task.task = began->task;
    if (task.owner == kNobody) task = {caller, began->request != 0 ? key_of(caller, began->request) : task.task};
    conversations_[{index(caller), began->session, began->conversation}] = task;
  } else if (const auto* call = event.record->as<CallEnded>()) {
    if (call->result == name(CallResult::timeout))
      unanswered_.insert(caller);
    else
      unanswered_.erase(caller);
  } else if (const auto* ended = event.record->as<ConversationEnded>()) {
    const FlatMap<3, OwnedTask>::Key key{index(caller), ended->session, ended->conversation};
    const CallResult result = call_result_named(ended->result);
    const bool is_spent = result == CallResult::budget || result == CallResult::spending_limit;
    if (const OwnedTask* task = conversations_.find(key); task && is_spent && !unanswered_.contains(caller))
      tasks_.emplace(task->owner, task->task);
    conversations_.erase(key);
  }
}

}  // namespace conclave

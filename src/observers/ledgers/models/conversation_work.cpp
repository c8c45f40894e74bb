#include "observers/ledgers/models/conversation_work.hpp"

#include <string>

namespace conclave {

ConversationWork::ConversationWork(const RunFacts& facts)
    : facts_(facts),
      faults_(facts),
      tracker_(facts),
      offers_(facts, faults_),
      tasks_(facts, offers_),
      request_account_({.name = std::string(kModelRequestsWork),
                        .definition = "a task of an agent that calls models, started when its first call that gets a "
                                      "reply is sent, and completed when the agent takes its result",
                        .declared = declared_period(facts, kModelRequestsWork)},
                       faults_, [this](Time end, const WorkAccount::Visit& visit) { list_requests(end, visit); }),
      conversation_account_(
          {.name = "conversations",
           .definition = "a sequence of model calls by any agent, completed by the reply to its last turn",
           .role = WorkRole::auxiliary},
          faults_,
          [this](Time, const WorkAccount::Visit& visit) { each_row([&](const Row& row) { visit(unit_of(row)); }); }) {}

void ConversationWork::observe(const Event& event) {
  faults_.observe(event);
  offers_.observe(event);
  if (event.kind == EventKind::requested) tasks_.on_requested(event);
  if (event.kind != EventKind::emitted) return;

  unfunded_.observe(event);
  tracker_.observe(event);
  const CallChange& change = tracker_->change();
  tasks_.observe(event, change);
  for (; declared_ < tasks_.serving_groups().size(); declared_++)
    request_account_.declare(declared_period(facts_, *tasks_.serving_groups()[declared_]));

  const auto* ended = change.conversation ? event.record->as<ConversationEnded>() : nullptr;
  if (!ended) return;
  Row row = row_of(*change.conversation);
  row.ended = event.time;
  row.completed = call_result_named(ended->result) == CallResult::replied;
  ended_.push_back(row);
}

ConversationWork::Row ConversationWork::row_of(const TrackedConversation& conversation) const {
  const AgentId caller = conversation.caller;
  const std::uint64_t request = conversation.began->request;
  return {.caller = index(caller),
          .number = conversation.began->conversation,
          .event = conversation.began_in,
          .offered = offers_.has(caller, request) ? offers_.offered(caller, request) : conversation.began_at,
          .began = conversation.began_at,
          .started = conversation.first_served,
          .ended = kNever,
          .served = conversation.served,
          .completed = 0};
}

void ConversationWork::each_row(const std::function<void(const Row&)>& visit) const {
  ended_.each([&](std::uint64_t, const Row& row) { visit(row); });
  tracker_->each_conversation([&](const TrackedConversation& open) { visit(row_of(open)); });
}

WorkUnit ConversationWork::unit_of(const Row& row) {
  WorkUnit unit{.owner = agent(row.caller), .number = row.number, .offered = row.offered, .started = row.started};
  unit.started_in(row.event);
  unit.event.time = row.began;
  if (row.ended != kNever) unit.end(row.ended, row.completed != 0);
  return unit;
}

void ConversationWork::list_requests(Time end, const WorkAccount::Visit& visit) const {
  tasks_.rows().each([&](std::uint64_t, const TaskLog::Row& row) {
    if (!tasks_.in_ledger(agent(row.owner))) return;
    WorkUnit unit{.owner = agent(row.owner),
                  .number = row.request,
                  .part = row.part,
                  .offered = row.offered,
                  .started = row.started};
    unit.event.time = row.began;
    unit.event.agent = agent(row.caller);
    unit.event.number = row.event;
    if (row.ended != kNever) {
      unit.end(row.ended, row.completed != 0);
      unit.ended_in(agent(row.ender), row.end_event);
    }
    unit.unfunded =
        row.request != 0 ? unfunded_.has_request(unit.owner, row.request) : unfunded_.has_task(unit.owner, row.part);
    visit(unit);
  });

  for (const Group* group : tasks_.serving_groups())
    for (const AgentId id : group->agents) offers_.each_unserved(id, tasks_.served(), 1, end, visit);
}

}  // namespace conclave

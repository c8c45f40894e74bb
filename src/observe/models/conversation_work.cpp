#include "observe/models/conversation_work.hpp"

#include <string>

namespace conclave {

ConversationWork::ConversationWork(const RunFacts& facts)
    : clients_(facts.roster, kModelRequestsWork),
      faults_(facts),
      tracker_(facts.roster.size()),
      offers_(facts, faults_),
      request_account_({.name = std::string(kModelRequestsWork),
                        .definition = "a request of a model client, started when its first call that gets a reply "
                                      "is sent, and completed by the reply to its last turn",
                        .declared = declared_period(facts, kModelRequestsWork),
                        .limits = "the providers' `limits` or the clients' `outstanding`"},
                       faults_, [this](Time end, const WorkAccount::Visit& visit) { list_requests(end, visit); }),
      conversation_account_(
          {.name = "conversations",
           .definition = "a sequence of model calls by any agent, completed by the reply to its last turn",
           .role = WorkRole::auxiliary},
          faults_, [this](Time, const WorkAccount::Visit& visit) {
            each_row([&](const Row& row) { visit(unit_of(row, row.number)); });
          }) {}

void ConversationWork::observe(const Event& event) {
  faults_.observe(event);
  offers_.observe(event);
  if (event.kind != EventKind::emitted) return;
  change_ = tracker_.observe(event);
  const auto* ended = change_.conversation ? event.record->as<ConversationEnded>() : nullptr;
  if (!ended) return;
  Row row = row_of(*change_.conversation);
  row.ended = event.time;
  row.completed = call_result_named(ended->result) == CallResult::replied;
  ended_.push_back(row);
}

ConversationWork::Row ConversationWork::row_of(const TrackedConversation& conversation) const {
  const AgentId caller = conversation.caller;
  const std::uint64_t named = conversation.began->request;
  const std::uint64_t request = named != 0 && offers_.has(caller, named) ? named : 0;
  return {.caller = index(caller),
          .number = conversation.began->conversation,
          .request = request,
          .event = conversation.began_in,
          .offered = request != 0 ? offers_.offered(caller, request) : conversation.began_at,
          .began = conversation.began_at,
          .started = conversation.first_served,
          .ended = kNever,
          .served = conversation.served,
          .completed = 0};
}

void ConversationWork::each_row(const std::function<void(const Row&)>& visit) const {
  ended_.each([&](std::uint64_t, const Row& row) { visit(row); });
  tracker_.each_conversation([&](const TrackedConversation& open) { visit(row_of(open)); });
}

WorkUnit ConversationWork::unit_of(const Row& row, std::uint64_t number) {
  WorkUnit unit{.owner = agent(row.caller), .number = number, .offered = row.offered, .started = row.started};
  unit.started_in(row.event);
  unit.event.time = row.began;
  if (row.ended != kNever) unit.end(row.ended, row.completed != 0);
  return unit;
}

void ConversationWork::list_requests(Time end, const WorkAccount::Visit& visit) const {
  ServedRequests served;
  each_row([&](const Row& row) {
    if (row.request == 0 || !clients_.contains(agent(row.caller))) return;
    if (served.contains(agent(row.caller), row.request)) return;  // a twin has served it too
    served.add(agent(row.caller), row.request);
    visit(unit_of(row, row.request));
  });
  for (const AgentId client : clients_.all()) offers_.each_unserved(client, served, 1, end, visit);
}

}  // namespace conclave

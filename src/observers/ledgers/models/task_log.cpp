#include "observers/ledgers/models/task_log.hpp"

#include <algorithm>

#include "observers/ledgers/served_work.hpp"

namespace conclave {

namespace {

void end_task_row(TaskLog::Row& row, const Event& event, bool completed) {
  row.ended = event.time;
  row.ender = index(event.agent);
  row.end_event = event.number;
  row.completed = completed;
}

}  // namespace

TaskLog::TaskLog(const RunFacts& facts, const OfferLog& offers) : roster_(facts.roster), offers_(offers) {
  owners_.resize(roster_.size());
  for (const Group& group : roster_.groups()) {
    const std::string_view kind = served_by(group);
    const bool client = kind == kModelRequestsWork;
    if (client) serving_.push_back(&group);
    const bool listed = kind != kJobsWork && kind != kPollsWork && kind != kAuctionedWork;
    for (const AgentId id : group.agents) owners_[index(id)] = {group.agents.rank(id), listed, client, client};
  }
}

void TaskLog::on_requested(const Event& event) {
  std::uint64_t& latest = owners_[index(event.agent)].latest;
  latest = std::max<std::uint64_t>(latest, event.message);
}

void TaskLog::observe(const Event& event, const CallChange& change) {
  const Record& record = *event.record;
  if (!change.conversation) {
    dispatch<ResultWanted, ResultAccepted, TaskCompleted, ResultAbandoned>(
        record, Overload{[&](const ResultWanted& wanted) {
                           if (Row* row = rows_.find(begin(event, wanted.task, request_with(event.agent, wanted.task))))
                             row->marked = 1;
                         },
                         [&](const ResultAbandoned& abandoned) { on_abandoned(event, abandoned); },
                         [&](const auto& completed) { end(event, completed.task, true); }});
    return;
  }

  const TrackedConversation& conversation = *change.conversation;
  if (record.as<ConversationBegan>()) return on_began(event, conversation);
  const std::uint64_t task = task_of_slot_[conversation.slot];
  if (task == kNoTask) return;

  if (const auto* closed = record.as<CallClosed>()) {
    rows_.find(task)->cost += Money{closed->cost};
  } else if (record.as<CallEnded>() && change.call && conversation.first_served == change.call->sent_at) {
    Row& row = *rows_.find(task);
    if (row.ended == kNever) row.started = std::min(row.started, conversation.first_served);
  } else if (const auto* ended = record.as<ConversationEnded>(); ended && conversation.began->request != 0) {
    Row& row = *rows_.find(task);
    if (row.marked != 0) return;
    end_task_row(row, event, call_result_named(ended->result) == CallResult::replied);
  }
}

std::optional<std::uint64_t> TaskLog::task_of(const TrackedConversation& conversation) const {
  const std::uint64_t task = task_of_slot_[conversation.slot];
  return task == kNoTask ? std::nullopt : std::optional(task);
}

std::uint64_t TaskLog::request_with(AgentId owner, TaskKey task) {
  Owner& known = owners_[index(owner)];
  if (known.latest > 0 && task == task_key(known.rank, known.latest)) return known.latest;

  while (known.indexed < known.latest)
    if (const std::uint64_t number = ++known.indexed; !served_.contains(owner, number))
      unserved_.insert({index(owner), task_key(known.rank, number)}, number);
  const std::uint64_t* request = unserved_.find({index(owner), task});
  return request ? *request : 0;
}

std::uint64_t TaskLog::begin(const Event& event, TaskKey task, std::uint64_t request) {
  const AgentId id = event.agent;
  if (const std::uint64_t* known = tasks_.find({index(id), task})) {
    rows_.find(*known)->ended = kNever;
    return *known;
  }
  if (request != 0 && served_.contains(id, request)) return kNoTask;

  const std::uint64_t number = rows_.size();
  rows_.push_back({.owner = index(id),
                   .request = request,
                   .part = request != 0 ? 0 : task,
                   .offered = request != 0 ? offers_.offered(id, request) : event.time,
                   .caller = index(kNobody),
                   .event = 0,
                   .began = event.time,
                   .started = kNever,
                   .ended = kNever,
                   .ender = index(kNobody),
                   .end_event = 0,
                   .completed = 0,
                   .marked = 0,
                   .cost = {}});

  const Owner& owner = owners_[index(id)];
  tasks_.insert({index(id), task}, number);
  if (!owner.is_client) tasks_[{index(kNobody), task}] = number;
  if (request == 0) return number;

  served_.add(id, request);
  unserved_.erase({index(id), task});
  if (owner.in_ledger && !owner.serving) {
    serving_.push_back(&roster_.group_of(id));
    for (const AgentId member : serving_.back()->agents) owners_[index(member)].serving = true;
  }
  return number;
}

std::uint64_t TaskLog::task_for(const Event& event, const ConversationBegan& began) {
  const TaskKey task = began.part_of.task != 0 ? began.part_of.task : began.task;
  const bool has_owner = began.part_of.owner != kNobody;
  if (!has_owner && offers_.has(event.agent, began.request)) {
    const TaskKey own = task_key(owners_[index(event.agent)].rank, began.request);
    const std::uint64_t* known = tasks_.find({index(event.agent), own});
    return known && rows_.find(*known)->marked != 0 ? *known : begin(event, own, began.request);
  }

  const std::uint64_t* known = tasks_.find({index(has_owner ? began.part_of.owner : event.agent), task});
  if (!known && !has_owner) known = tasks_.find({index(kNobody), task});
  return known ? *known : kNoTask;
}

void TaskLog::on_began(const Event& event, const TrackedConversation& conversation) {
  if (conversation.slot >= task_of_slot_.size()) task_of_slot_.resize(conversation.slot + std::size_t{1}, kNoTask);
  const std::uint64_t task = task_of_slot_[conversation.slot] = task_for(event, *conversation.began);
  Row* row = rows_.find(task);

  if (!row) unattributed_++;
  const AgentId owner = conversation.began->part_of.owner;
  if (row && row->ended != kNever && owner != kNobody && owner != event.agent && in_ledger(owner)) late_++;
  if (!row || row->caller != index(kNobody)) return;

  row->caller = index(event.agent);
  row->event = event.number;
  row->began = event.time;
}

bool TaskLog::end(const Event& event, TaskKey task, bool completed) {
  const std::uint64_t* known = tasks_.find({index(event.agent), task});
  Row* row = known ? rows_.find(*known) : nullptr;
  if (!row || (row->marked != 0 && row->ended != kNever)) return false;

  end_task_row(*row, event, completed);
  row->marked = 1;
  if (is_client(event.agent)) tasks_.erase({index(event.agent), task});
  return true;
}

void TaskLog::on_abandoned(const Event& event, const ResultAbandoned& abandoned) {
  if (!end(event, abandoned.task, false) || !in_ledger(event.agent)) return;
  const std::string& reason = abandoned.reason;
  if (name(call_result_named(reason)) == reason) return;
  own_reasons_[own_reasons_.size() < kReasonsMax || own_reasons_.contains(reason) ? reason : std::string()]++;
}

}  // namespace conclave

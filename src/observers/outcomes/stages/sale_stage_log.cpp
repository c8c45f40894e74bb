#include "observers/outcomes/stages/sale_stage_log.hpp"

#include <algorithm>

#include "words/auction/events.hpp"

namespace conclave {

bool SaleStageLog::reads_record(const RecordType& type) {
  return is_kind_among<AuctionOpened, TaskAwarded, TaskHeld, TaskBegun, TaskLeft, TaskClosed>(type);
}

void SaleStageLog::observe(const Event& event) {
  const auto add = [&](AgentId auctioneer, std::uint64_t task, Mark::Kind kind, AgentId bidder = kNobody) {
    if (auctioneer != kNobody) sales_[{auctioneer, task}].push_back({event, kind, bidder});
  };

  const Record& record = *event.record;
  if (const auto* opened = record.as<AuctionOpened>()) {
    for (const AuctionTask& task : opened->tasks) add(event.agent, task.number, Mark::Kind::opened);
  } else if (const auto* awarded = record.as<TaskAwarded>()) {
    add(event.agent, awarded->task, Mark::Kind::awarded, awarded->bidder);
  } else if (const auto* held = record.as<TaskHeld>()) {
    add(held->auctioneer, held->task, Mark::Kind::held);
  } else if (const auto* begun = record.as<TaskBegun>()) {
    add(begun->auctioneer, begun->task, Mark::Kind::begun);
  } else if (const auto* left = record.as<TaskLeft>(); left && left->executed) {
    add(left->auctioneer, left->task, Mark::Kind::left);
  } else if (const auto* closed = record.as<TaskClosed>(); closed && closed->done) {
    add(event.agent, closed->task, Mark::Kind::closed, closed->bidder);
    last_done_[event.agent] = {event.time, closed->task};
  }
}

std::optional<std::uint64_t> SaleStageLog::closed_at(AgentId auctioneer, Time time) const {
  const auto last = last_done_.find(auctioneer);
  return last != last_done_.end() && last->second.first == time ? std::optional(last->second.second) : std::nullopt;
}

void SaleStageLog::list(AgentId auctioneer, std::uint64_t task, Time closed, std::vector<UnitStage>& stages) const {
  const auto known = sales_.find({auctioneer, task});
  if (known == sales_.end()) return;
  const auto none = known->second.rend();
  auto mark = std::find_if(known->second.rbegin(), none,
                           [&](const Mark& one) { return one.kind == Mark::Kind::closed && one.event.time <= closed; });
  if (mark == none) return;

  const AgentId winner = mark->bidder;
  for (++mark; mark != none && mark->kind != Mark::Kind::awarded; ++mark) {
    if (mark->event.agent != winner) continue;
    if (mark->kind == Mark::Kind::held) stages.push_back({mark->event, "its turn at its winner"});
    if (mark->kind == Mark::Kind::begun) stages.push_back({mark->event, after_start_, UnitStage::Role::execution});
    if (mark->kind == Mark::Kind::left) stages.push_back({mark->event, after_start_});
  }
  if (mark == none) return;
  stages.push_back({mark->event, after_award_});

  // The last call has succeeded, even if some of its awards have failed. A restart can reuse the task's number.
  bool is_last_call = true;
  AgentId next_holder = kNobody;
  for (++mark; mark != none && mark->kind != Mark::Kind::closed; ++mark) {
    if (mark->kind == Mark::Kind::held) next_holder = mark->event.agent;
    if (mark->kind == Mark::Kind::awarded) {
      const std::string_view waits_for = next_holder == mark->bidder ? after_start_ : after_award_;
      stages.push_back({mark->event, waits_for, UnitStage::Role::attempt, mark->bidder});
      next_holder = kNobody;
    }
    if (mark->kind != Mark::Kind::opened) continue;
    stages.push_back({mark->event, after_call_, is_last_call ? UnitStage::Role::wait : UnitStage::Role::attempt});
    is_last_call = false;
  }
}

}  // namespace conclave

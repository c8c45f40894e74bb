#include "observers/ledgers/auction/task_work.hpp"

#include <string>

#include "words/auction/events.hpp"
#include "words/auction/missed.hpp"
#include "words/models/events.hpp"

namespace conclave {

AuctionTaskWork::AuctionTaskWork(const RunFacts& facts)
    : roster_(facts.roster),
      auctioneers_(facts.roster, kAuctionedWork),
      faults_(facts),
      offered_(facts),
      offers_(facts, faults_),
      account_({.name = std::string(kAuctionedWork),
                .definition = "a task offered to an auctioneer, started at the first call for bids and ended when the "
                              "auctioneer closes it",
                .declared = declared_period(facts, kAuctionedWork)},
               faults_, [this](Time end, const WorkAccount::Visit& visit) { list_units(end, visit); }) {}

bool AuctionTaskWork::reads_record(const RecordType& kind) const {
  return FaultTimeline::reads_record(kind) || is_kind_among<TaskBegun, TaskLeft>(kind) ||
         is_kind_among<AuctionOpened, TaskPutOff, TaskClosed, ConversationBegan, CallEnded, ConversationEnded>(kind);
}

void AuctionTaskWork::observe(const Event& event) {
  if (faults_.observe(event)) executions_.apply_fault(event);
  if (auctioneers_.contains(event.agent)) {
    // The size of lots needs only the first request.
    if (event.kind != EventKind::requested || !offered_.workloads().contains(event.agent)) offered_.observe(event);
    offers_.observe(event);
  }

  if (event.kind != EventKind::emitted) return;
  unfunded_.observe(event);
  if (const auto* opened = event.record->as<AuctionOpened>()) {
    for (const AuctionTask& task : opened->tasks) {
      on_called(event, task.number);
      if (task.calls) call_keys_[{event.agent, task.number}] = task.calls->key;
    }
  } else if (const auto* later = event.record->as<TaskPutOff>()) {
    on_called(event, later->task);
  } else if (const auto* begun = event.record->as<TaskBegun>()) {
    executions_.begin(event.agent, {index(begun->auctioneer), begun->task});
  } else if (const auto* left = event.record->as<TaskLeft>()) {
    executions_.end(event.agent, {index(left->auctioneer), left->task});
  } else if (const auto* closed = event.record->as<TaskClosed>()) {
    WorkUnit& unit = on_called(event, closed->task);
    unit.end(event.time, closed->done);
    if (const auto calls = call_keys_.extract({event.agent, closed->task}))
      unit.unfunded = unfunded_.has_task(event.agent, calls.mapped());
    if (closed->withdrawn) unit.state = WorkState::cancelled;
    if (closed->done) unit.peer = closed->bidder;
  }
}

WorkUnit& AuctionTaskWork::on_called(const Event& event, std::uint64_t task) {
  const auto [entry, first] = tasks_.try_emplace({event.agent, task});
  WorkUnit& unit = entry->second;
  if (!first) return unit;

  unit = {.owner = event.agent, .number = task, .offered = event.time, .started = event.time, .event = event};
  if (!offers_.has(event.agent, 1)) return unit;  // an auctioneer that is embedded in a layer has no workload

  const std::uint64_t request = request_of(entry->first);
  if (!offers_.has(event.agent, request)) return unit;
  unit.offered = offers_.offered(event.agent, request);
  served_.add(event.agent, request);
  return unit;
}

void AuctionTaskWork::list_units(Time end, const WorkAccount::Visit& visit) const {
  const auto executing = executions_.advancing(faults_, end);
  for (const auto& [name, task] : tasks_) {
    if (task.state == WorkState::open && executing.contains({index(name.first), name.second})) {
      WorkUnit running = task;
      running.is_executing = true;
      visit(running);
    } else {
      visit(task);
    }
  }
  each_uncalled(end, visit);
}

void AuctionTaskWork::each_uncalled(Time end, const WorkAccount::Visit& visit) const {
  for (const AgentId auctioneer : auctioneers_.all()) {
    const std::uint64_t lot = offered_.lot(auctioneer);
    offers_.each_unserved(auctioneer, served_, lot, end, [&](WorkUnit unit) {
      unit.number = (unit.number - 1) * lot + 1;
      visit(unit);
    });
  }
}

}  // namespace conclave

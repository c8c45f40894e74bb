// Connects ResultDirectory with the root's team and its timetable, under `data: direct`.

#include <algorithm>

#include "protocols/hierarchy/root/root_office.hpp"
#include "protocols/hierarchy/root/timetable.hpp"

namespace conclave {

void RootOffice::forget_result(AgentId holder, TaskName result) {
  results_.note_loss(result, holder, profiles_);
}

void RootOffice::locate(const View& view, Epoch epoch, AgentId worker, const HierarchyLocate& wanted, Team& team,
                        Outbox& out) {
  const TaskLedger* ledger = jobs_.ledger(wanted.name.job);
  if (!ledger) return;
  const bool is_parked = results_.locate(*ledger, profiles_, worker, wanted, out);
  if (!is_parked) return;
  team.tasks().recall(view, wanted.name, out, epoch);
  resume_parked(epoch, *ledger, team, out);
}

void RootOffice::resume_parked(Epoch epoch, const TaskLedger& ledger, Team& team, Outbox& out) {
  for (const ResultDirectory::Resumed& resumed : results_.resume(ledger, profiles_)) {
    if (resumed.repeats) out.emit(ResultLost{.job = ledger.job().job, .task = resumed.task});
    team.tasks().enqueue(order_of(epoch, ledger, resumed.task));
  }
}

/// With a static schedule the workers of the successors are known, so the result need not wait for their other inputs.
void RootOffice::push_result(const TaskLedger& ledger, const HierarchyResult& result, Outbox& out) {
  if (ledger.settled(result.name.task)) return;
  std::vector<std::uint32_t> successors = ledger.successors_of(result.name.task);
  std::ranges::stable_sort(successors, std::greater(), [&](std::uint32_t task) { return ledger.urgency_of(task); });
  for (const std::uint32_t later : successors) {
    const AgentId worker = timetable_->worker({result.name.job, later});
    if (worker == kNobody || worker == result.worker || ledger.settled(later)) continue;
    results_.push(ledger, profiles_, result, later, worker, out);
  }
}

void RootOffice::note_holder(Epoch epoch, const TaskLedger& ledger, const HierarchyResult& result, Team& team,
                             Outbox& out) {
  if (result.name.task >= ledger.job().tasks.size()) return;
  if (!result.completed) {
    if (results_.is_repeated(result.name)) team.tasks().enqueue(order_of(epoch, ledger, result.name.task));
    return;
  }
  results_.note_result(result.name, result.worker);
  push_result(ledger, result, out);
  resume_parked(epoch, ledger, team, out);
}

}  // namespace conclave

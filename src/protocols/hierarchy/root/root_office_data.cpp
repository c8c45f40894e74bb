// The root's directory of results that stay with their workers (data_messages.hpp). If the only holder of a result is
// gone, the root executes its task again. Tasks that need the result are recalled and parked until then, so that they
// do not fill the windows of the workers.

#include <algorithm>

#include "protocols/hierarchy/root/root_office.hpp"
#include "protocols/hierarchy/root/timetable.hpp"

namespace conclave {

AgentId RootOffice::holder_of(TaskName result) const {
  const auto holder = holders_.find(result);
  return holder != holders_.end() && has_profile(holder->second) ? holder->second : kNobody;
}

bool RootOffice::same_host(AgentId one, AgentId other) const {
  if (!has_profile(one) || !has_profile(other)) return false;
  const std::uint32_t machine = profiles_.at(one).machine.number;
  return machine != 0 && machine == profiles_.at(other).machine.number;
}

void RootOffice::forget_result(AgentId holder, TaskName result) {
  if (holder_of(result) == holder) holders_.erase(result);
}

void RootOffice::locate(const View& view, Epoch epoch, AgentId worker, const HierarchyLocate& wanted, Team& team,
                        Outbox& out) {
  const auto known = ledgers_.find(wanted.name.job);
  if (known == ledgers_.end()) return;
  const TaskLedger& ledger = known->second;
  if (ledger.settled(wanted.name.task) && !repeated_.contains(wanted.name)) return;
  const std::vector<JobTask>& tasks = ledger.job().tasks;
  const std::vector<std::uint32_t>& after = tasks[wanted.name.task].after;
  std::vector<std::pair<AgentId, HierarchyFetch>> fetches;
  bool lost = false;
  for (const std::uint32_t input : wanted.inputs) {
    if (input >= after.size()) return;
    HierarchyFetch fetch;
    fetch.name = {wanted.name.job, after[input]};
    fetch.to = worker;
    const AgentId holder = holder_of(fetch.name);
    fetch.bytes = same_host(holder, worker) ? 0 : bytes_taken(tasks, wanted.name.task, input);
    lost = lost || holder == kNobody;
    // A result that is on its way is sent again only if the worker asks a second time.
    if (holder != kNobody && pushed_.erase({fetch.name, worker}) == 0) fetches.emplace_back(holder, std::move(fetch));
  }
  if (lost) {
    team.recall(view, wanted.name, out, epoch);
    parked_.insert(wanted.name);
    return resume_parked(epoch, ledger, team, out);
  }
  for (auto& [holder, fetch] : fetches) out.send(holder, share(std::move(fetch)));
}

/// Releases the parked tasks of a job whose inputs exist again, and repeats the tasks whose results the others lack.
void RootOffice::resume_parked(Epoch epoch, const TaskLedger& ledger, Team& team, Outbox& out) {
  const std::uint64_t job = ledger.job().job;
  const std::vector<JobTask>& tasks = ledger.job().tasks;
  for (auto parked = parked_.lower_bound({job, 0}); parked != parked_.end() && parked->job == job;) {
    const bool wanted = !ledger.settled(parked->task) || repeated_.contains(*parked);
    bool ready = true;
    for (std::size_t i = 0; wanted && i < tasks[parked->task].after.size(); i++) {
      const TaskName input{job, tasks[parked->task].after[i]};
      if (bytes_taken(tasks, parked->task, i) <= kBulkBytes || holder_of(input) != kNobody) continue;
      ready = false;
      if (!ledger.settled(input.task) || !repeated_.insert(input).second) continue;
      out.emit(ResultLost{.job = job, .task = input.task});
      team.enqueue(order_of(epoch, ledger, input.task));
    }
    if (wanted && ready) team.enqueue(order_of(epoch, ledger, parked->task));
    parked = ready ? parked_.erase(parked) : std::next(parked);
  }
}

/// With a static schedule the workers of the successors are known, so the result need not wait for their other inputs.
void RootOffice::push_result(const TaskLedger& ledger, const HierarchyResult& result, Outbox& out) {
  if (ledger.settled(result.name.task)) return;
  const std::vector<JobTask>& tasks = ledger.job().tasks;
  std::vector<std::uint32_t> successors = ledger.successors_of(result.name.task);
  std::ranges::stable_sort(successors, std::greater(), [&](std::uint32_t task) { return ledger.urgency_of(task); });
  for (const std::uint32_t later : successors) {
    const AgentId worker = timetable_->worker({result.name.job, later});
    if (worker == kNobody || worker == result.worker || ledger.settled(later)) continue;
    const auto input = std::ranges::find(tasks[later].after, result.name.task) - tasks[later].after.begin();
    const std::uint64_t bytes = bytes_taken(tasks, later, static_cast<std::size_t>(input));
    if (bytes <= kBulkBytes || !pushed_.emplace(result.name, worker).second) continue;
    HierarchyFetch fetch;
    fetch.name = result.name;
    fetch.to = worker;
    fetch.bytes = same_host(result.worker, worker) ? 0 : bytes;
    out.send(result.worker, share(std::move(fetch)));
  }
}

void RootOffice::note_holder(Epoch epoch, const TaskLedger& ledger, const HierarchyResult& result, Team& team,
                             Outbox& out) {
  if (result.name.task >= ledger.job().tasks.size()) return;
  if (!result.completed) {
    if (repeated_.contains(result.name)) team.enqueue(order_of(epoch, ledger, result.name.task));
    return;
  }
  holders_[result.name] = result.worker;
  push_result(ledger, result, out);
  repeated_.erase(result.name);
  parked_.erase(result.name);
  resume_parked(epoch, ledger, team, out);
}

}  // namespace conclave

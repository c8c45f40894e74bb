#include "protocols/hierarchy/root/detail/result_directory.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>

#include "core/assert.hpp"

namespace conclave {

namespace {

bool share_a_host(const Profiles& members, AgentId one, AgentId other) {
  if (!members.contains(one) || !members.contains(other)) return false;
  const std::uint32_t machine = members.at(one).machine.number;
  return machine != 0 && machine == members.at(other).machine.number;
}

}  // namespace

AgentId ResultDirectory::holder_of(TaskName result, const Profiles& members) const {
  const auto holder = holders_.find(result);
  return holder != holders_.end() && members.contains(holder->second) ? holder->second : kNobody;
}

void ResultDirectory::note_result(TaskName name, AgentId holder) {
  holders_[name] = holder;
  repeated_.erase(name);
  parked_.erase(name);
}

void ResultDirectory::note_loss(TaskName name, AgentId holder, const Profiles& members) {
  if (holder_of(name, members) == holder) holders_.erase(name);
}

bool ResultDirectory::locate(const TaskLedger& ledger, const Profiles& members, AgentId worker,
                             const HierarchyLocate& wanted, Outbox& out) {
  CONCLAVE_ASSERT(wanted.name.job == ledger.job().job);
  if (!lacks_result(ledger, wanted.name)) return false;
  const std::vector<JobTask>& tasks = ledger.job().tasks;
  CONCLAVE_ASSERT(wanted.name.task < tasks.size());  // any other number counts as settled, and is never repeated
  const std::vector<std::uint32_t>& after = tasks[wanted.name.task].after;

  std::vector<std::pair<AgentId, HierarchyFetch>> fetches;
  bool lost = false;
  for (const std::uint32_t input : wanted.inputs) {
    if (input >= after.size()) return false;
    HierarchyFetch fetch;
    fetch.name = {wanted.name.job, after[input]};
    fetch.to = worker;
    const AgentId holder = holder_of(fetch.name, members);
    fetch.bytes = share_a_host(members, holder, worker) ? 0 : bytes_taken(tasks, wanted.name.task, input);
    lost = lost || holder == kNobody;
    // A result that is on its way is sent again only if the worker asks a second time.
    if (holder != kNobody && pushed_.erase({fetch.name, worker}) == 0) fetches.emplace_back(holder, std::move(fetch));
  }

  if (lost) {
    parked_.insert(wanted.name);
    return true;
  }
  for (auto& [holder, fetch] : fetches) out.send(holder, share(std::move(fetch)));
  return false;
}

void ResultDirectory::push(const TaskLedger& ledger, const Profiles& members, const HierarchyResult& result,
                           std::uint32_t successor, AgentId worker, Outbox& out) {
  const std::vector<JobTask>& tasks = ledger.job().tasks;
  const std::vector<std::uint32_t>& after = tasks[successor].after;
  const auto input = static_cast<std::size_t>(std::ranges::find(after, result.name.task) - after.begin());
  const std::uint64_t bytes = bytes_taken(tasks, successor, input);
  if (bytes <= kBulkBytes || !pushed_.emplace(result.name, worker).second) return;

  HierarchyFetch fetch;
  fetch.name = result.name;
  fetch.to = worker;
  fetch.bytes = share_a_host(members, result.worker, worker) ? 0 : bytes;
  out.send(result.worker, share(std::move(fetch)));
}

std::vector<ResultDirectory::Resumed> ResultDirectory::resume(const TaskLedger& ledger, const Profiles& members) {
  const std::uint64_t job = ledger.job().job;
  const std::vector<JobTask>& tasks = ledger.job().tasks;
  std::vector<Resumed> resumed;
  for (auto parked = parked_.lower_bound({job, 0}); parked != parked_.end() && parked->job == job;) {
    const bool wanted = lacks_result(ledger, *parked);
    bool ready = true;
    for (std::size_t i = 0; wanted && i < tasks[parked->task].after.size(); i++) {
      const TaskName input{job, tasks[parked->task].after[i]};
      if (bytes_taken(tasks, parked->task, i) <= kBulkBytes || holder_of(input, members) != kNobody) continue;
      ready = false;
      if (ledger.settled(input.task) && repeated_.insert(input).second)
        resumed.push_back({.task = input.task, .repeats = true});
    }
    if (wanted && ready) resumed.push_back({.task = parked->task});
    parked = ready ? parked_.erase(parked) : std::next(parked);
  }
  return resumed;
}

void ResultDirectory::forget_job(std::uint64_t job) {
  const TaskName first{job, 0}, end{job + 1, 0};
  holders_.erase(holders_.lower_bound(first), holders_.lower_bound(end));
  repeated_.erase(repeated_.lower_bound(first), repeated_.lower_bound(end));
  parked_.erase(parked_.lower_bound(first), parked_.lower_bound(end));
  pushed_.erase(pushed_.lower_bound({first, AgentId{}}), pushed_.lower_bound({end, AgentId{}}));
}

}  // namespace conclave

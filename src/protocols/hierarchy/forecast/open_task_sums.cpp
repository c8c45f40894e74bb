#include "protocols/hierarchy/forecast/open_task_sums.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

void OpenTaskSums::begin(std::uint64_t job, double chain_flops) {
  CONCLAVE_ASSERT(!chain_of_job_.contains(job));
  chain_of_job_[job] = chain_flops;
  chains_.insert(chain_flops);
}

void OpenTaskSums::add(TaskName name, const WorkSums::Task& task) {
  CONCLAVE_ASSERT(chain_of_job_.contains(name.job) && !tasks_.contains(name));
  tasks_.emplace(name, task);
  sums_.count(task, 1);
}

void OpenTaskSums::remove(TaskName name) {
  if (const auto task = tasks_.extract(name); !task.empty()) sums_.count(task.mapped(), -1);
}

void OpenTaskSums::end(std::uint64_t job) {
  if (const auto chain = chain_of_job_.extract(job); !chain.empty()) chains_.erase(chains_.find(chain.mapped()));
  for (auto task = tasks_.lower_bound({job, 0}); task != tasks_.end() && task->first.job == job;)
    remove((task++)->first);
}

TaskTotals OpenTaskSums::unassigned(std::uint32_t priority, const WorkSums& assigned) const {
  TaskTotals totals;
  for (auto open = sums_.all().lower_bound({priority, 0}); open != sums_.all().end(); ++open) {
    // Speculative copies can make the assigned work exceed the open work.
    const WorkSums::Sum given = assigned.of(open->first);
    if (given.tasks >= open->second.tasks) continue;

    totals.flops[open->first.second] += std::max(0.0, open->second.flops - given.flops);
    totals.bytes += std::max(0.0, open->second.bytes - given.bytes);
    totals.tasks += static_cast<std::uint64_t>(open->second.tasks - given.tasks);
  }
  return totals;
}

OpenTaskSums::Overtaken OpenTaskSums::overtaken(std::uint32_t priority, const WorkSums& assigned) const {
  double all_flops = 0, lower_flops = 0, blocking_s = 0, tasks = 0;
  for (const auto& [of_class, given] : assigned.all()) {
    all_flops += given.flops;
    if (of_class.first >= priority) continue;

    const WorkSums::Sum open = sums_.of(of_class);
    lower_flops += given.flops;
    blocking_s += open.blocking_s;
    tasks += static_cast<double>(open.tasks);
  }
  return {.share = lower_flops / std::max(1.0, all_flops), .wait_s = blocking_s / std::max(1.0, tasks) / 2};
}

double OpenTaskSums::flops() const {
  double total = 0;
  for (const auto& [of_class, sum] : sums_.all()) total += sum.flops;
  return total;
}

}  // namespace conclave

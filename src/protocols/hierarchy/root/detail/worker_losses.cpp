#include "protocols/hierarchy/root/detail/worker_losses.hpp"

#include "core/assert.hpp"

namespace conclave {

WorkerLosses::Count WorkerLosses::count(TaskName task, const Loss& loss) {
  CONCLAVE_ASSERT(limit_.has_value());
  std::set<Loss>& of_task = losses_[task];
  if (!of_task.insert(loss).second) return Count::known_loss;
  return of_task.size() < limit_ ? Count::below_limit : Count::limit_reached;
}

void WorkerLosses::forget_job(std::uint64_t job) {
  losses_.erase(losses_.lower_bound({job, 0}), losses_.lower_bound({job + 1, 0}));
}

}  // namespace conclave

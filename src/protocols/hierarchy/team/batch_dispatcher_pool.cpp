// Starts and stops the root's workers under the option `elastic`. WorkerPool keeps their states.
//
// After each pass of dispatching, the waiting tasks are packed into the free cores and memory of the workers that are
// on. For a task that finds no room, the lowest rank that is off and can run it is started. The packing binds no task
// to a worker. With one core each, as many workers are on as tasks run or wait.
//
// A start is never cancelled. If one of the first `least` workers fails, the next rank takes its part until it is back,
// which needs a start. A new root takes the busy workers and the first `least` for ready, and the others for off. A
// removed worker that returns with a task has not restarted. It goes on without a start, and is paid again from when it
// has rejoined. Being off excuses a worker from no check.

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "protocols/hierarchy/team/batch_dispatcher.hpp"

namespace conclave {

void BatchDispatcher::forget_pool() {
  if (rules_.elastic) pool_.emplace(*rules_.elastic);
  has_taken_over_pool_ = false;
  clear_indices();
}

void BatchDispatcher::on_pool_timer(const WorkerPool::Step& step, TimerKey key) {
  if (!pool_) return;
  pool_->on_timer(step, key);
  if (subordinates_.has(agent(key.id))) subordinates_.note_pool_change(agent(key.id));
}

bool BatchDispatcher::note_restart(const WorkerPool::Step& step, AgentId worker, Time restarted) {
  if (!pool_->note_restart(step, worker, restarted)) return false;
  subordinates_.set_off(worker, true);
  subordinates_.note_pool_change(worker);
  return true;
}

void BatchDispatcher::restart(const WorkerPool::Step& step) const {
  if (pool_) pool_->restart(step);
}

std::map<AgentId, Duration> BatchDispatcher::start_up_waits(Time now, const std::vector<OrgNode>& nodes) const {
  std::map<AgentId, Duration> waits;
  if (!pool_) return waits;

  for (const OrgNode& node : nodes) {
    if (!subordinates_.has(node.holder)) continue;
    const bool is_kept = is_permanent(node.holder) && !has_taken_over_pool_;
    waits[node.holder] = is_kept ? Duration() : pool_->wait_for(node.holder, now);
  }
  return waits;
}

std::set<AgentId> BatchDispatcher::first_workers_on(std::size_t count) const {
  std::set<AgentId> first;
  if (!pool_) return first;

  for (const std::set<AgentId>* workers : {&batch_index_.open(), &batch_index_.on_with_room()})
    std::copy_n(workers->begin(), std::min(count, workers->size()), std::inserter(first, first.end()));
  return first;
}

/// Returns true for the first `least` workers.
bool BatchDispatcher::is_permanent(AgentId worker) const {
  return subordinates_.all().find(worker) - subordinates_.all().begin() < std::int64_t{pool_->least()};
}

void BatchDispatcher::update_pool(const WorkerPool::Step& step) {
  if (!pool_) return;

  // Workers leave only with a new organisation, in which all count as changed.
  if (subordinates_.changed().size() == subordinates_.all().size())
    pool_->remove_if(step, [&](AgentId worker) { return !subordinates_.has(worker); });

  for (const AgentId worker : subordinates_.changed()) {
    // A worker that brings tasks is running already. So are the permanent ones when a root begins.
    const Subordinate& subordinate = subordinates_.at(worker);
    const bool is_kept = is_permanent(worker) && !has_taken_over_pool_;
    if (!pool_->has(worker) && (subordinate.history.joined || is_kept))
      pool_->add(step, worker, is_kept || subordinate.has_tasks());

    subordinates_.set_off(worker, !pool_->is_ready(worker));
  }
  has_taken_over_pool_ = has_taken_over_pool_ || !subordinates_.empty();
}

/// Starts workers for the waiting tasks. Returns all workers into which such a task has been packed.
std::set<AgentId> BatchDispatcher::start_workers(const WorkerPool::Step& step) {
  struct Bin {
    const Subordinate* worker;
    WorkerResources free;
  };

  // The workers that are on come first, so that one is started only if none of them has room. A bin is made only when
  // the packing reaches it.
  const std::set<AgentId>& on = batch_index_.on_with_room();
  const std::set<AgentId>& off = batch_index_.off_with_room();
  const std::size_t all_bins = on.size() + off.size();
  auto next_on = on.begin();
  auto next_off = off.begin();
  std::vector<Bin> bins;
  const auto fits = [&](std::size_t bin, const HierarchyDelegate& order) {
    if (bin == bins.size()) {
      const Subordinate& worker = subordinates_.at(next_on != on.end() ? *next_on++ : *next_off++);
      bins.push_back({&worker, worker.free_resources()});
    }
    return bins[bin].free.covers(resources_for(order)) && is_eligible(*bins[bin].worker, order);
  };

  std::set<AgentId> needed;
  // The bins before this one have no room for a task of the class, or may not have it.
  std::map<TaskQueue::PlacementClass, std::size_t> first_bins;
  TaskQueue::Pass pass = tasks_.begin_pass();
  while (all_bins > 0 && pass.has_task()) {
    const HierarchyDelegate& order = *pass.order();
    if (!pass.examine(false)) continue;

    std::size_t& first = first_bins[TaskQueue::placement_class(order)];
    std::size_t bin = first;
    while (bin < all_bins && !fits(bin, order)) bin++;
    if (stands_for_class(order)) first = bin;
    if (first == all_bins) pass.skip_class();

    if (bin < all_bins) {
      const AgentId worker = bins[bin].worker->agent;
      bins[bin].free = bins[bin].free.less(resources_for(order));
      needed.insert(worker);
      if (!pool_->is_on(worker)) {
        pool_->start(step, worker);
        subordinates_.note_pool_change(worker);
      }
    }
    pass.leave();
  }
  pass.finish();
  return needed;
}

void BatchDispatcher::resize_pool(const WorkerPool::Step& step) {
  const std::set<AgentId> changed = subordinates_.take_changed();
  for (const AgentId worker : changed) {
    if (!is_permanent(worker) || !subordinates_.at(worker).history.joined || pool_->is_on(worker)) continue;
    pool_->start(step, worker);
    file_worker(worker);
  }

  // Plain tasks fit on any core, so counting replaces their packing.
  const TaskQueue& queue = tasks_.queue();
  const std::set<AgentId>& off = batch_index_.off_with_room();
  const bool is_counted = queue.has_only_plain_tasks() && !subordinates_.checks_silence();
  while (is_counted && !off.empty() && std::cmp_greater(queue.size(), batch_index_.free_cores_on())) {
    const AgentId worker = *off.begin();
    pool_->start(step, worker);
    subordinates_.note_pool_change(worker);
    file_worker(worker);
  }

  // The packing can only start a worker, or keep one that has expired.
  const bool has_expired = std::ranges::any_of(changed, [&](AgentId worker) { return pool_->has_expired(worker); });
  const bool packs = has_expired || (!off.empty() && !is_counted);
  const std::set<AgentId> needed = packs ? start_workers(step) : std::set<AgentId>();

  for (const AgentId worker : changed) {
    if (!pool_->is_ready(worker)) continue;
    pool_->note_idle(step, worker, !is_permanent(worker) && !subordinates_.at(worker).has_tasks());
    if (!pool_->has_expired(worker)) continue;

    // A worker that a waiting task needs would only be started again at once. The next pass looks at it again.
    subordinates_.note_pool_change(worker);
    if (needed.contains(worker)) continue;
    pool_->stop(step, worker);
    subordinates_.set_off(worker, true);
  }
}

}  // namespace conclave

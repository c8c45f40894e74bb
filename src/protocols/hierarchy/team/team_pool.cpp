// Starts and stops the root's workers under the option `elastic`. WorkerPool keeps their states.
//
// After each pass of dispatching, the waiting tasks are packed into the free cores and memory of the workers that are
// on. For a task that finds no room, the lowest rank that is off and can run it is started. The packing binds no task
// to a worker. With one core each, as many workers are on as tasks run or wait.
//
// A start is never cancelled. If one of the first `least` workers fails, the next rank takes its part until it is back,
// which needs a start. A new root takes the busy workers and the first `least` for ready, and the others for off. A
// removed worker that returns with a task resumes it without a start, and is paid again from when it has rejoined.
// Being off excuses a worker from no check.

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

void Team::forget_pool() {
  if (rules_.elastic) pool_.emplace(*rules_.elastic);
  has_taken_over_pool_ = false;
}

void Team::on_pool_timer(const View& view, TimerKey key, Epoch epoch, Outbox& out) {
  if (pool_) pool_->on_timer({view.now, epoch, out}, key);
}

std::map<AgentId, Duration> Team::start_up_waits(Time now) const {
  std::map<AgentId, Duration> waits;
  if (!pool_) return waits;

  std::uint32_t rank = 0;
  for (const auto& [worker, report] : reports_) {
    const bool is_kept = rank++ < pool_->least() && !has_taken_over_pool_;
    waits[worker] = is_kept ? Duration() : pool_->wait_for(worker, now);
  }
  return waits;
}

bool Team::has_tasks(const Report& worker) {
  return worker.given.size() > 0 || !worker.overdue.empty() || !worker.inherited.empty();
}

/// Brings the pool in line with the organisation, and lets only its ready workers accept tasks.
void Team::update_pool(const WorkerPool::Step& step) {
  pool_->remove_if(step, [&](AgentId worker) { return !has(worker); });

  std::uint32_t rank = 0;
  for (auto& [worker, report] : reports_) {
    // A worker that brings tasks is running already. So are the first `least` when a root begins.
    const bool is_kept = rank++ < pool_->least() && !has_taken_over_pool_;
    if (!pool_->has(worker) && (report.joined || is_kept)) pool_->add(step, worker, is_kept || has_tasks(report));

    if (report.is_off && pool_->is_ready(worker)) workforce_.unmark(index(worker));
    report.is_off = !pool_->is_ready(worker);
  }
  has_taken_over_pool_ = has_taken_over_pool_ || !reports_.empty();
}

/// Starts workers for the waiting tasks. Returns all workers into which such a task has been packed.
std::set<AgentId> Team::start_workers(const WorkerPool::Step& step) {
  struct Bin {
    const Report* worker;
    WorkerResources free;
  };

  // The workers that are on come first, so that one is started only if none of them has room.
  std::vector<Bin> bins;
  for (const bool is_on : {true, false})
    for (const auto& [worker, report] : reports_)
      if (report.joined && pool_->is_on(worker) == is_on && report.free_cores() > 0)
        bins.push_back({&report, free_resources(report)});

  std::set<AgentId> needed;
  // The bins before this one have no room for a task of the class, or may not have it.
  std::map<TaskQueue::PlacementClass, std::size_t> first_bins;
  TaskQueue::Pass pass(queue_);
  while (!bins.empty() && pass.has_task()) {
    const HierarchyDelegate& order = *pass.order();
    if (!pass.examine(false)) continue;

    std::size_t& first = first_bins[TaskQueue::placement_class(order)];
    std::size_t bin = first;
    while (bin < bins.size() && !(bins[bin].free.covers(needs_of(order)) && is_eligible(*bins[bin].worker, order)))
      bin++;
    if (stands_for_class(order)) first = bin;
    if (first == bins.size()) pass.skip_class();

    if (bin < bins.size()) {
      const AgentId worker = bins[bin].worker->agent;
      bins[bin].free = bins[bin].free.less(needs_of(order));
      needed.insert(worker);
      if (!pool_->is_on(worker)) pool_->start(step, worker);
    }
    pass.leave();
  }
  pass.finish();
  return needed;
}

void Team::resize_pool(const WorkerPool::Step& step) {
  std::uint32_t rank = 0;
  for (const auto& [worker, report] : reports_)
    if (rank++ < pool_->least() && report.joined && !pool_->is_on(worker)) pool_->start(step, worker);
  const std::set<AgentId> needed = start_workers(step);

  rank = 0;
  for (auto& [worker, report] : reports_) {
    const bool is_permanent = rank++ < pool_->least();
    if (!pool_->is_ready(worker)) continue;

    pool_->note_idle(step, worker, !is_permanent && !has_tasks(report));
    // A worker that a waiting task needs would only be started again at once.
    if (!pool_->has_expired(worker) || needed.contains(worker)) continue;
    pool_->stop(step, worker);
    report.is_off = true;
  }
}

}  // namespace conclave

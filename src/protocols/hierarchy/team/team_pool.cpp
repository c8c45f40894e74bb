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
  note_change_of_all();
}

void Team::on_pool_timer(const View& view, TimerKey key, Epoch epoch, Outbox& out) {
  if (!pool_) return;
  pool_->on_timer({view.now, epoch, out}, key);
  if (has(agent(key.id))) note_change(agent(key.id));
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

/// True for the first `least` workers.
bool Team::is_permanent(AgentId worker) const {
  return reports_.find(worker) - reports_.begin() < std::int64_t{pool_->least()};
}

/// Brings the pool in line with the organisation, and lets only its ready workers accept tasks.
void Team::update_pool(const WorkerPool::Step& step) {
  // Workers leave only with a new organisation, in which all count as changed.
  if (batch_index_.changed().size() == reports_.size())
    pool_->remove_if(step, [&](AgentId worker) { return !has(worker); });

  for (const AgentId worker : batch_index_.changed()) {
    Report& report = reports_.at(worker);
    // A worker that brings tasks is running already. So are the permanent ones when a root begins.
    const bool is_kept = is_permanent(worker) && !has_taken_over_pool_;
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

  // The workers that are on come first, so that one is started only if none of them has room. A bin is made only when
  // the packing reaches it.
  const std::set<AgentId>&on = batch_index_.on_with_room(), &off = batch_index_.off_with_room();
  const std::size_t all_bins = on.size() + off.size();
  auto next_on = on.begin(), next_off = off.begin();
  std::vector<Bin> bins;
  const auto fits = [&](std::size_t bin, const HierarchyDelegate& order) {
    if (bin == bins.size()) {
      const Report& report = reports_.at(next_on != on.end() ? *next_on++ : *next_off++);
      bins.push_back({&report, free_resources(report)});
    }
    return bins[bin].free.covers(needs_of(order)) && is_eligible(*bins[bin].worker, order);
  };

  std::set<AgentId> needed;
  // The bins before this one have no room for a task of the class, or may not have it.
  std::map<TaskQueue::PlacementClass, std::size_t> first_bins;
  TaskQueue::Pass pass(queue_);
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
      bins[bin].free = bins[bin].free.less(needs_of(order));
      needed.insert(worker);
      if (!pool_->is_on(worker)) {
        pool_->start(step, worker);
        note_change(worker);
      }
    }
    pass.leave();
  }
  pass.finish();
  return needed;
}

void Team::resize_pool(const WorkerPool::Step& step) {
  const std::set<AgentId> changed = batch_index_.take_changed();
  for (const AgentId worker : changed) {
    if (!is_permanent(worker) || !reports_.at(worker).joined || pool_->is_on(worker)) continue;
    pool_->start(step, worker);
    file_worker(worker);
  }

  // The packing can only start a worker, or keep one that has expired.
  const bool has_expired = std::ranges::any_of(changed, [&](AgentId worker) { return pool_->has_expired(worker); });
  const bool packs = has_expired || !batch_index_.off_with_room().empty();
  const std::set<AgentId> needed = packs ? start_workers(step) : std::set<AgentId>();

  for (const AgentId worker : changed) {
    if (!pool_->is_ready(worker)) continue;
    Report& report = reports_.at(worker);
    pool_->note_idle(step, worker, !is_permanent(worker) && !has_tasks(report));
    if (!pool_->has_expired(worker)) continue;

    // A worker that a waiting task needs would only be started again at once. The next pass looks at it again.
    note_change(worker);
    if (needed.contains(worker)) continue;
    pool_->stop(step, worker);
    report.is_off = true;
  }
}

}  // namespace conclave

// Dispatching as in a batch system, for a root whose subordinates are all workers. Tasks wait in one queue, and each is
// assigned only when it can start. Nothing is booked for the tasks that wait.
//
// Under `scheduler: backfill`, the first task that does not fit gets the only reservation, which is computed again in
// each pass. A later task may start on another worker, or on the reserved one if it does not delay that task.
//
// Under `elastic` alone nothing is reserved. As with any window of 1, later jobs wait behind a wide task instead.
//
// A task that has run beyond its estimate is expected to end now.

#include <algorithm>
#include <utility>
#include <vector>

#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

namespace {

/// A pass examines at most this many tasks behind the first one that waits.
constexpr std::size_t kBackfillDepthMax = 100;

}  // namespace

WorkerResources Team::needs_of(const HierarchyDelegate& order) {
  return {std::max(1U, details_of(order.task).cores), details_of(order.task).memory};
}

WorkerResources Team::free_resources(const Report& worker) {
  return {worker.free_cores(), worker.memory - std::min(worker.memory, worker.given.memory())};
}

void Team::note_change_of_all() {
  batch_index_ = {};
  if (is_batch_system()) resource_index_ = ResourceIndex(reports());
  for (const auto& [worker, report] : reports_) note_change(worker);
}

void Team::file_worker(AgentId worker) {
  const Report& report = reports_.at(worker);
  batch_index_.file(worker, {.has_room = report.joined && report.free_cores() > 0,
                             .is_on = pool_ && pool_->is_on(worker),
                             .accepts_tasks = report.accepts_tasks()});
  resource_index_.file(worker, report.accepts_tasks() ? free_resources(report) : WorkerResources());
}

bool Team::has_open_worker_with(const WorkerResources& needs) const {
  return ResourceIndex::WorkersWithRoom(resource_index_, needs).next() != kNobody;
}

/// True if the worker may have the task once it is free.
bool Team::is_eligible(const Report& worker, const HierarchyDelegate& order) const {
  if (!worker.joined || worker.missed.contains(order.name)) return false;
  return follows_plan(order) ? worker.agent == order.only : workforce_.can(worker.agent, work_of(order));
}

/// False if the task has a worker of its own, or was overdue at one. Others of its class may fit where it does not.
bool Team::stands_for_class(const HierarchyDelegate& order) const {
  const auto has_missed = [&](const auto& each) { return each.second.missed.contains(order.name); };
  return !follows_plan(order) && !(checks_silence_ && std::ranges::any_of(reports_, has_missed));
}

/// The worker that can start the task now and would end it first. A tie goes to the lowest rank. A pool
/// always takes the lowest rank, so that the highest ones stay idle and stop.
Workforce::Choice Team::first_fit(const View& view, const HierarchyDelegate& order,
                                  const std::optional<Reserved>& reserved) const {
  const WorkerResources needs = needs_of(order);
  Workforce::Choice best{.done = kFarFuture};
  ResourceIndex::WorkersWithRoom workers(resource_index_, needs);
  for (AgentId worker = workers.next(); worker != kNobody; worker = workers.next()) {
    if (!is_eligible(reports_.at(worker), order)) continue;

    const Time arrival = sender_.arrival_time(view.now, order, worker);
    Workforce::Choice choice = workforce_.of(worker, work_of(order), arrival);
    choice.done = arrival + choice.takes;
    if (reserved && reserved->worker == worker && !reserved->slot.admits(needs, choice.done)) continue;
    if (pool_) return choice;
    if (choice.done < best.done) best = choice;
  }
  return best;
}

/// Like first_fit(), but a scheduler that chooses workers has the last word.
Workforce::Choice Team::choose_now(const View& view, const HierarchyDelegate& order,
                                   const std::optional<Reserved>& reserved) {
  const Workforce::Choice first = first_fit(view, order, reserved);
  if (first.worker == kNobody || !rules_.scheduler || follows_plan(order)) return first;
  const Workforce::Choice chosen = ask_scheduler(view, order);
  return chosen.worker == kNobody ? first : chosen;
}

std::optional<Reservation> Team::reservation_at(const Report& worker, const WorkerResources& needs, Time now) {
  if (!worker.accepts_tasks()) return std::nullopt;

  Reservation::Running running;
  for (const auto& [name, given] : worker.given) running.emplace(given.due, needs_of(*given.order));
  // The manager has no estimates for the tasks from an earlier organisation.
  if (worker.hidden_cores > 0) running.emplace(now, WorkerResources{.cores = worker.hidden_cores});
  return Reservation::earliest(needs, free_resources(worker), running, now);
}

/// The earliest time and worker at which the task fits, by the estimates. A tie goes to the lowest rank.
std::optional<Team::Reserved> Team::reserve(Time now, const HierarchyDelegate& order) {
  const auto start_from = [this](Time from, AgentId worker, const WorkerResources& needs) {
    const std::optional<Reservation> slot = reservation_at(reports_.at(worker), needs, from);
    return slot ? std::optional(slot->start()) : std::nullopt;
  };
  const auto least_start = [&](AgentId worker, const WorkerResources& less) {
    return start_from(Time::min(), worker, less);
  };
  const auto start_on = [&](AgentId worker) {
    return is_eligible(reports_.at(worker), order) ? start_from(now, worker, needs_of(order)) : std::nullopt;
  };

  const AgentId worker = resource_index_.earliest(needs_of(order), now, least_start, start_on);
  if (worker == kNobody) return std::nullopt;
  return Reserved{worker, *reservation_at(reports_.at(worker), needs_of(order), now)};
}

/// True if no worker will ever get the task from the queue, and the manager can do it.
bool Team::falls_to_manager(AgentId self, const HierarchyDelegate& order) const {
  return order.kind == OrderKind::by_manager ||
         (details_of(order.task).constrained() && !has_worker_for(order) && manager_fits(self, order));
}

std::vector<OrderPtr> Team::dispatch_batch(const View& view, Epoch epoch, Outbox& out) {
  for (const AgentId worker : batch_index_.changed()) file_worker(worker);

  // Free resources only shrink during a pass, so the search is not repeated for needs that no worker has met.
  std::vector<WorkerResources> unmet;
  const auto is_unmet = [&](const WorkerResources& needs) {
    if (std::ranges::any_of(unmet, [&](const WorkerResources& less) { return needs.covers(less); })) return true;
    if (has_open_worker_with(needs)) return false;
    unmet.push_back(needs);
    return true;
  };

  std::vector<OrderPtr> own;
  std::optional<Reserved> reserved;
  std::optional<std::uint64_t> blocking_job;
  std::size_t depth = 0;
  TaskQueue::Pass pass(queue_);
  while (pass.has_task() && !batch_index_.open().empty() && depth < kBackfillDepthMax) {
    const OrderPtr order = pass.order();
    if (!pass.examine(false)) continue;
    if (falls_to_manager(view.self, *order)) {
      own.push_back(order);
      pass.take();
      continue;
    }
    if (!has_worker_for(*order)) {
      pass.skip_class();
      pass.leave();
      continue;
    }

    if (blocking_job && order->name.job != *blocking_job) break;
    if (reserved) depth++;
    const Workforce::Choice choice =
        is_unmet(needs_of(*order)) ? Workforce::Choice() : choose_now(view, *order, reserved);
    if (choice.worker == kNobody) {
      const auto is_candidate = [&](const auto& each) { return is_eligible(each.second, *order); };
      if (std::ranges::none_of(reports_, is_candidate) && forgive(order->name)) continue;
      // With backfilling, a shorter task of the same class may still fit.
      if (rules_.backfills && !reserved) reserved = reserve(view.now, *order);
      if (!rules_.backfills && is_wide(*order)) blocking_job = order->name.job;
      if (!rules_.backfills && stands_for_class(*order)) pass.skip_class();
      pass.leave();
      continue;
    }

    if (reserved && reserved->worker == choice.worker) reserved->slot.note_backfill(needs_of(*order), choice.done);
    pass.take();
    give(view, choice.worker, order, choice);
    file_worker(choice.worker);
  }

  pass.finish();
  if (pool_) {
    resize_pool({view.now, epoch, out});
  } else {
    batch_index_.take_changed();
  }
  send_waiting(view, epoch, out);
  return give_up(std::move(own));
}

}  // namespace conclave

#include "protocols/hierarchy/team/batch_dispatcher.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

BatchDispatcher::BatchDispatcher(const TeamRules& rules, const WorkerEstimates& estimates, Subordinates& subordinates,
                                 TeamTasks& tasks, const WorkerChoice& choice)
    : rules_(rules), estimates_(estimates), subordinates_(subordinates), tasks_(tasks), choice_(choice) {
  CONCLAVE_ASSERT(rules.is_batch_system());
  forget_pool();
}

void BatchDispatcher::note_reorganisation() {
  clear_indices();
  if (!pool_) return;
  for (const auto& [worker, subordinate] : subordinates_.all()) subordinates_.set_off(worker, !pool_->is_ready(worker));
}

void BatchDispatcher::clear_indices() {
  batch_index_ = {};
  resource_index_ = ResourceIndex(subordinates_.agents());
  subordinates_.note_indices_cleared();
}

/// Brings the worker's entries in both indices up to date.
void BatchDispatcher::file_worker(AgentId worker) {
  const Subordinate& subordinate = subordinates_.at(worker);
  batch_index_.file(worker, {.has_room = subordinate.history.joined && subordinate.free_cores() > 0,
                             .is_on = pool_ && pool_->is_on(worker),
                             .accepts_tasks = subordinate.accepts_tasks(),
                             .free_cores = subordinate.free_cores()});
  resource_index_.file(worker, subordinate.accepts_tasks() ? subordinate.free_resources() : WorkerResources(),
                       estimates_.top_speed(worker));
}

/// Returns true if the worker may have the task once it is free.
bool BatchDispatcher::is_eligible(const Subordinate& worker, const HierarchyDelegate& order) const {
  if (!worker.history.joined || worker.record.missed.contains(order.name)) return false;
  if (estimates_.follows_plan(order)) return worker.agent == order.only;
  return estimates_.workforce().can(worker.agent, estimates_.work_of(order));
}

/// Returns false if the task has a worker of its own, or was overdue at one. Others of its class may then fit where it
/// does not.
bool BatchDispatcher::stands_for_class(const HierarchyDelegate& order) const {
  const auto has_missed = [&](const auto& each) { return each.second.record.missed.contains(order.name); };
  return !estimates_.follows_plan(order) &&
         !(subordinates_.checks_silence() && std::ranges::any_of(subordinates_.all(), has_missed));
}

/// Returns true if no worker will ever get the task from the queue, and the manager can do it.
bool BatchDispatcher::falls_to_manager(AgentId manager, const HierarchyDelegate& order) const {
  if (pool_) return false;
  if (order.kind == OrderKind::by_manager) return true;
  return details_of(order.task).constrained() && !estimates_.has_worker_for(order) &&
         rules_.manager_fits(manager, order);
}

/// Returns the worker that can start the task now and would end it first. A tie goes to the lowest rank. A pool always
/// takes the lowest rank, so that the highest ones stay idle and stop.
Workforce::Choice BatchDispatcher::first_fit(const View& view, const HierarchyDelegate& order,
                                             const std::optional<Reserved>& reserved) const {
  const Workforce& workforce = estimates_.workforce();
  const WorkerResources needs = resources_for(order);
  Workforce::Choice best{.done = kFarFuture};

  // Inputs can only delay a task, and the search passes over the workers that could not win even without them.
  const OrderSender& sender = tasks_.sender();
  const Time earliest = view.now + sender.routes().least_delay(sender.traffic_of(order, 0));
  const TaskDetails& details = details_of(order.task);
  const auto can_win = [&](std::uint64_t speed) {
    return !details.follows_speed() || earliest + work_time(order.task.flops, speed) / details.cores < best.done;
  };

  ResourceIndex::WorkersWithRoom workers(resource_index_, needs);
  for (AgentId worker = workers.next(can_win); worker != kNobody; worker = workers.next(can_win)) {
    if (!is_eligible(subordinates_.at(worker), order)) continue;

    const Time arrival = sender.arrival_time(view.now, order, worker);
    Workforce::Choice choice = workforce.of(worker, estimates_.work_of(order), arrival);
    choice.done = arrival + choice.takes;
    if (reserved && reserved->worker == worker && !reserved->slot.admits(needs, choice.done)) continue;
    if (pool_) return choice;
    if (choice.done < best.done) best = choice;
  }
  return best;
}

/// Returns false if no task of the order's class can start beside the reservation, unless it has less than this work.
bool BatchDispatcher::may_backfill(const View& view, HierarchyDelegate order, std::uint64_t flops,
                                   const Reserved& reserved) const {
  if (!details_of(order.task).follows_speed()) return true;

  order.task.flops = flops;
  order.task.bytes = 0;
  order.task.after.clear();
  order.task.takes.clear();
  return first_fit(view, order, reserved).worker != kNobody;
}

/// Like first_fit(), but a scheduler that chooses workers has the last word.
Workforce::Choice BatchDispatcher::choose_now(const View& view, const HierarchyDelegate& order,
                                              const std::optional<Reserved>& reserved) const {
  const Workforce::Choice first = first_fit(view, order, reserved);
  if (first.worker == kNobody || !rules_.scheduler || estimates_.follows_plan(order)) return first;
  const Workforce::Choice chosen = choice_.ask_scheduler(view, order);
  return chosen.worker == kNobody ? first : chosen;
}

/// Returns the earliest time and worker at which the task fits, by the estimates. A tie goes to the lowest rank.
std::optional<BatchDispatcher::Reserved> BatchDispatcher::reserve(Time now, const HierarchyDelegate& order) {
  const WorkerResources needs = resources_for(order);
  const auto start_from = [this](Time from, AgentId worker, const WorkerResources& wanted) {
    const std::optional<Reservation> slot = subordinates_.at(worker).reservation_for(wanted, from);
    return slot ? std::optional(slot->start()) : std::nullopt;
  };
  const auto least_start = [&](AgentId worker, const WorkerResources& less) {
    return start_from(Time::min(), worker, less);
  };
  const auto start_on = [&](AgentId worker) {
    return is_eligible(subordinates_.at(worker), order) ? start_from(now, worker, needs) : std::nullopt;
  };

  const AgentId worker = resource_index_.earliest(needs, now, least_start, start_on);
  if (worker == kNobody) return std::nullopt;
  return Reserved{worker, *subordinates_.at(worker).reservation_for(needs, now)};
}

std::vector<OrderPtr> BatchDispatcher::dispatch(const View& view, Epoch epoch, Outbox& out) {
  CONCLAVE_ASSERT(!subordinates_.empty() && (!pool_ || has_taken_over_pool_));
  for (const AgentId worker : subordinates_.changed()) file_worker(worker);

  // Free resources only shrink during a pass, so the search is not repeated for needs that no worker has met.
  std::vector<WorkerResources> unmet;
  const auto is_unmet = [&](const WorkerResources& needs) {
    if (std::ranges::any_of(unmet, [&](const WorkerResources& less) { return needs.covers(less); })) return true;
    if (ResourceIndex::WorkersWithRoom(resource_index_, needs).next() != kNobody) return false;
    unmet.push_back(needs);
    return true;
  };

  std::vector<OrderPtr> own;
  std::optional<Reserved> reserved;
  std::optional<std::uint64_t> blocking_job;
  TaskQueue::Pass pass = tasks_.begin_pass();
  while (pass.has_task() && !batch_index_.open().empty()) {
    const OrderPtr order = pass.order();
    if (!pass.examine(false)) continue;
    if (falls_to_manager(view.self, *order)) {
      own.push_back(order);
      pass.take();
      continue;
    }
    if (!estimates_.has_worker_for(*order)) {
      pass.skip_class();
      pass.leave();
      continue;
    }

    if (blocking_job && order->name.job != *blocking_job) break;
    const WorkerResources needs = resources_for(*order);
    const Workforce::Choice choice = is_unmet(needs) ? Workforce::Choice() : choose_now(view, *order, reserved);
    if (choice.worker == kNobody) {
      const auto is_candidate = [&](const auto& each) { return is_eligible(each.second, *order); };
      if (std::ranges::none_of(subordinates_.all(), is_candidate) && subordinates_.forgive(order->name)) continue;
      // With backfilling, a shorter task of the same class may still fit.
      if (rules_.backfills && !reserved) reserved = reserve(view.now, *order);
      if (!rules_.backfills && is_wide(*order)) blocking_job = order->name.job;
      const bool is_hopeless =
          !rules_.backfills ||
          (reserved && (is_unmet(needs) || !may_backfill(view, *order, pass.least_flops_of_class(), *reserved)));
      if (is_hopeless && stands_for_class(*order)) pass.skip_class();
      pass.leave();
      continue;
    }

    if (reserved && reserved->worker == choice.worker) reserved->slot.note_backfill(needs, choice.done);
    pass.take();
    tasks_.give(view, choice.worker, order, choice);
    file_worker(choice.worker);
  }

  pass.finish();
  if (pool_) {
    resize_pool({view.now, epoch, out});
  } else {
    subordinates_.take_changed();
  }
  tasks_.send_waiting(view, epoch, out);
  return tasks_.give_up(std::move(own));
}

}  // namespace conclave

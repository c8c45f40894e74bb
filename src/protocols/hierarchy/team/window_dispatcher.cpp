#include "protocols/hierarchy/team/window_dispatcher.hpp"

#include <algorithm>
#include <cstdint>
#include <map>

#include "core/assert.hpp"
#include "protocols/hierarchy/role_switching.hpp"
#include "words/hierarchy/move_note.hpp"

namespace conclave {

std::vector<OrderPtr> WindowDispatcher::dispatch(const View& view, Epoch epoch, Outbox& out) {
  CONCLAVE_ASSERT(!subordinates_.empty() && !rules_.is_batch_system());
  std::vector<OrderPtr> own;
  TaskQueue::Pass pass = tasks_.begin_pass();
  const auto keep = [&] {
    own.push_back(pass.order());
    pass.take();
  };

  std::vector<Workforce::Choice> provisional;
  std::map<std::uint32_t, std::uint64_t> blocking;  // For each kind, this job's task waits for cores or memory.
  const auto is_blocked = [&](const HierarchyDelegate& order) {
    const auto first = blocking.find(order.task.kind);
    return first != blocking.end() && first->second != order.name.job;
  };

  // Once all windows are full, only a task with a priority can still find room.
  const std::size_t all_windows = std::size_t{rules_.window} * subordinates_.cores();
  while (pass.has_task() && (tasks_.given() < all_windows || priority_of(*pass.order()) > 0)) {
    const OrderPtr order = pass.order();
    if (!pass.examine(is_blocked(*order))) continue;
    const Workforce::Choice choice = choice_.choose(view, *order);

    if (choice.worker == kNobody) {
      if (subordinates_.forgive(order->name)) continue;
      if (details_of(order->task).constrained() && !estimates_.has_worker_for(*order) &&
          rules_.manager_fits(view.self, *order)) {
        keep();
        continue;
      }
      pass.skip_class();
      stranded_ = true;
      pass.leave();
      continue;
    }

    const Subordinate& subordinate = subordinates_.at(agent(choice.branch));
    if (!subordinates_.has_room(subordinate, *order)) {
      const bool goes_on = plans_further(view, *order, choice, provisional.size());
      if (!goes_on) pass.skip_class();
      if (rules_.window == 1 && is_wide(*order)) blocking.try_emplace(order->task.kind, order->name.job);
      provisional.push_back(choice);
      budget_.note_booking(choice.done, goes_on && !estimates_.follows_plan(*order));
      estimates_.book_provisionally(choice);
      pass.leave();
      continue;
    }

    if (order->kind == OrderKind::by_manager && !subordinate.is_team()) {
      keep();
      continue;
    }

    budget_.note_assignment();
    if (give_in_role(view, pass.position(), choice.worker)) continue;
    if (estimates_.leaves_schedule(*order, choice.worker)) note_task_move(order->name.job, order->name.task, out);
    pass.take();
    tasks_.give(view, subordinate.agent, order, choice);
  }

  pass.finish();
  tasks_.send_waiting(view, epoch, out);
  estimates_.cancel_provisional(view.now, provisional);
  budget_.end_pass(subordinates_.cores());
  return tasks_.give_up(std::move(own));
}

/// The task waits for `best`. Returns false if no later task of its class should be considered in this pass.
bool WindowDispatcher::plans_further(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best,
                                     std::size_t bookings) {
  if (!choice_.anybody_has_room(order)) return false;
  const auto accepts = [&](const auto& each) {
    return each.second.accepts_tasks() && subordinates_.has_room(each.second, order);
  };
  if (bookings >= subordinates_.cores() && std::ranges::none_of(subordinates_.all(), accepts)) return false;

  if (budget_.has_credit()) return true;
  if (budget_.is_deep(subordinates_.cores())) return false;
  if (estimates_.follows_plan(order)) return true;
  return budget_.is_within_reach(choice_.soonest(view, order, kNobody, true), best, view.now);
}

/// If the task at `next` would make this worker change its role, gives it a later task of its own role instead. Returns
/// true if it has. A task whose role has no holder is never passed over, so it cannot starve. Neither is a task that
/// the user's order of work puts first.
bool WindowDispatcher::give_in_role(const View& view, TaskQueue::Position next, AgentId worker) {
  const HierarchyDelegate& passed = *next->second;
  const ExpectedRoles* roles = estimates_.expected_roles();
  const std::uint32_t role = roles ? role_bit(passed) : 0;
  if (role == 0 || rules_.scheduler || estimates_.follows_plan(passed) || is_restricted(passed)) return false;
  if (roles->holds(worker, role) || !roles->has_holder(role)) return false;

  const Subordinate& subordinate = subordinates_.at(estimates_.branch_of(worker));
  for (std::size_t ahead = 1; ++next != tasks_.queue().end() && ahead < kRoleLookahead; ahead++) {
    const HierarchyDelegate& order = *next->second;
    if (priority_of(order) < priority_of(passed) || is_stated_before(passed, order)) break;
    if (!roles->holds(worker, role_bit(order)) || estimates_.follows_plan(order)) continue;
    if (is_restricted(order) || tasks_.queue().is_paused(order.name)) continue;
    if (!subordinate.accepts(order.name) || !subordinates_.has_room(subordinate, order)) continue;

    const Time arrival = tasks_.sender().arrival_time(view.now, order, subordinate.agent);
    const Workforce::Choice choice = estimates_.workforce().of(worker, estimates_.work_of(order), arrival);
    const Workforce::Choice best = choice_.soonest(view, order, kNobody, false);
    if (choice.takes > best.takes && !Workforce::hardly_later(choice, best, view.now)) return false;
    tasks_.give(view, subordinate.agent, tasks_.take_from_queue(next), choice);
    return true;
  }
  return false;
}

}  // namespace conclave

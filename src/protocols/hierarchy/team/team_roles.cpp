// Keeps workers in their roles when they may switch (role_switching.hpp). Before a task makes a worker change its role,
// the manager looks for a holder that does it about as soon, and then for a waiting task of the worker's own role.
// Neither may change an order of work that the user has chosen.

#include <algorithm>
#include <cstddef>

#include "protocols/hierarchy/role_switching.hpp"
#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

namespace {

/// A queue up to this length is unlikely to have a task for each role, so its tasks wait for a holder without room.
constexpr std::size_t kShortQueueMax = 8;

/// True if the user's order of work forbids that `later`, which is behind `first` in the queue, overtakes it.
bool is_stated_before(const HierarchyDelegate& first, const HierarchyDelegate& later) {
  if (first.stated_order == StatedOrder::none) return false;
  return first.name.job != later.name.job ||
         (first.stated_order == StatedOrder::of_tasks && first.urgency != later.urgency);
}

}  // namespace

/// Replaces `best` by a holder of the task's role if that loses little time.
Workforce::Choice Team::or_holder(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best) {
  const std::uint32_t role = expected_roles_ ? role_bit(order) : 0;
  if (role == 0 || best.worker == kNobody || follows_plan(order) || expected_roles_->holds(best.worker, role))
    return best;

  const Workforce::Work work = work_of(order);
  const auto is_idle = [&](const Workforce::Choice& choice) {
    return loads_.tasks(choice.worker) < workforce_.cores(choice.worker) &&
           free_cores(reports_.at(agent(choice.branch)), order) > 0;
  };

  // A worker with several cores must end its tasks before it can change, so `best` may be later than it seems.
  const bool drains = workforce_.cores(best.worker) > 1 && loads_.tasks(best.worker) > 0;
  const bool at_once = !drains && free_cores(reports_.at(agent(best.branch)), order) > 0;
  const bool keeps_turn = !queue_.empty() && is_stated_before(order, queue_.last());
  const bool has_backlog = !at_once && !keeps_turn && 2 * (given_ + queue_.size()) > 3 * workers_;
  const bool may_wait = drains || (has_backlog && queue_.size() <= kShortQueueMax);

  Workforce::Choice holder{.done = kFarFuture};
  Workforce::Choice other = drains ? holder : best;
  for (const auto& [worker, expected] : expected_roles_->workers()) {
    const bool holds = (expected.held & role) != 0;
    if ((!holds && !drains) || !workforce_.can(worker, work)) continue;
    const Report& report = reports_.at(agent(workforce_.kind(worker).branch));
    if (!report.accepts(order.name) || (!may_wait && !has_room(report, order))) continue;
    Time start = sender_.arrival_time(view.now, order, report.agent);
    if (!holds && loads_.tasks(worker) > 0) start = std::max(start, expected.busy_until);
    const Workforce::Choice choice = workforce_.of(worker, work, start);
    if (!at_once || is_idle(choice)) Workforce::keep_better(holds ? holder : other, choice);
    if (holder.done <= best.done) return holder;
  }

  if (holder.worker == kNobody || other.worker == kNobody) return other.worker == kNobody ? best : other;
  const Duration slack = other.takes / 8;
  if (holder.done <= other.done + slack) return holder;
  if (!has_backlog || drains || holder.takes > other.takes + slack) return other;
  // The other worker will get another task. If not, a task that stays in the queue can still go to it.
  return !has_room_for(holder, order) || holder.done <= other.done + other.takes ? holder : other;
}

/// If the task at `next` would make this worker change its role, gives it a later task of its own role instead. Returns
/// true if it has. A task whose role has no holder is never passed over, so it cannot starve.
bool Team::give_in_role(const View& view, TaskQueue::Position next, AgentId worker) {
  const HierarchyDelegate& passed = *next->second;
  const std::uint32_t role = expected_roles_ ? role_bit(passed) : 0;
  if (role == 0 || rules_.scheduler || follows_plan(passed) || is_restricted(passed)) return false;
  if (expected_roles_->holds(worker, role) || !expected_roles_->has_holder(role)) return false;

  const Report& report = reports_.at(agent(workforce_.kind(worker).branch));
  for (std::size_t ahead = 1; ++next != queue_.end() && ahead < kRoleLookahead; ahead++) {
    const OrderPtr order = next->second;
    if (priority_of(*order) < priority_of(passed) || is_stated_before(passed, *order)) break;
    if (!expected_roles_->holds(worker, role_bit(*order)) || follows_plan(*order)) continue;
    if (is_restricted(*order) || queue_.is_paused(order->name)) continue;
    if (!report.accepts(order->name) || !has_room(report, *order)) continue;

    const Workforce::Choice choice =
        workforce_.of(worker, work_of(*order), sender_.arrival_time(view.now, *order, report.agent));
    const Workforce::Choice best = soonest(view, *order, kNobody, false);
    if (choice.takes > best.takes && !Workforce::hardly_later(choice, best, view.now)) return false;
    queue_.take(next);
    give(view, report.agent, order, choice);
    return true;
  }
  return false;
}

}  // namespace conclave

#include "protocols/hierarchy/forecast/simulated_manager.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// The tasks of one kind that a manager passes over in one dispatch because their workers have no room.
constexpr std::size_t kPassedTasksMax = 64;

}  // namespace

void SimulatedManager::add_worker(std::uint32_t branch, const OrgNode& worker, Time free) {
  workforce_.add(worker.holder, {branch, worker.skills, worker.speed, worker.paces}, free, worker.cores, worker.memory);
  Branch& own = branches_[branch];
  own.workers++;
  own.all.cores += worker.cores;
  all_.cores += worker.cores;
  for (std::uint32_t skills = worker.skills; skills != 0; skills &= skills - 1) {
    const auto kind = static_cast<std::uint32_t>(std::countr_zero(skills));
    own.roles[kind].cores += worker.cores;
    roles_[kind].cores += worker.cores;
  }
}

void SimulatedManager::enqueue(const SimulatedOrder& order) {
  const Rank rank{~order.work.details->priority, -order.urgency, order.task};
  const bool is_new = waiting_[order.work.kind].emplace(rank, &order).second;
  CONCLAVE_ASSERT(is_new);
  waiting_count_++;
}

SimulatedManager::Room SimulatedManager::room_in(std::uint32_t branch, const Workforce::Work& work) const {
  const Branch& own = branches_.at(branch);
  if (!work.by_role) return own.all;
  const auto role = own.roles.find(work.kind);
  return role == own.roles.end() ? Room() : role->second;
}

bool SimulatedManager::anybody_has_room(const Workforce::Work& work) const {
  return has_room(work.by_role ? roles_.at(work.kind) : all_);
}

Workforce::Choice SimulatedManager::soonest(Time now, Workforce::Work work, const Arrivals& arrivals, bool needs_room) {
  std::vector<std::uint32_t> found_full;
  if (needs_room) work.room = work.by_role ? work.kind + 2 : 1;
  const auto arrival = [&](std::uint32_t branch) {
    if (!needs_room || has_room(room_in(branch, work))) return arrivals.in(branch);
    found_full.push_back(branch);
    return kFarFuture;
  };

  for (;;) {
    const Workforce::Choice choice = workforce_.soonest(work, arrivals.near, arrivals.elsewhere, arrival);
    for (const std::uint32_t branch : std::exchange(found_full, {})) workforce_.mark_full(branch, work.room);
    if (!loads_.postpone_if_late(workforce_, now, choice)) return choice;
  }
}

/// Prefers a branch with an idle core to a team without one, as WorkerChoice::or_idle() does.
Workforce::Choice SimulatedManager::or_idle(const Workforce::Work& work, const Arrivals& arrivals,
                                            const Workforce::Choice& best) const {
  const auto is_idle = [&](std::uint32_t branch) {
    const Room room = room_in(branch, work);
    return room.given < room.cores;
  };
  if (branches_.at(best.branch).workers == 1 || is_idle(best.branch)) return best;

  std::vector<std::uint32_t> idle;
  for (const auto& [branch, own] : branches_)
    if (is_idle(branch)) idle.push_back(branch);
  if (idle.empty()) return best;
  const Workforce::Choice other = workforce_.soonest(work, idle, kFarFuture, arrivals.in);
  const bool is_as_good =
      other.worker != kNobody && arrivals.in(other.branch) + other.takes <= best.done + tolerated_delay(best.takes);
  return is_as_good ? other : best;
}

/// The chosen worker's branch may have no room yet.
Workforce::Choice SimulatedManager::choose(Time now, const SimulatedOrder& order, const Arrivals& arrivals) {
  if (workforce_.can(order.only, order.work))
    return workforce_.of(order.only, order.work, arrivals.in(workforce_.kind(order.only).branch));

  Workforce::Choice best = soonest(now, order.work, arrivals, false);
  if (best.worker == kNobody) return best;
  best = or_idle(order.work, arrivals, best);
  if (has_room(room_in(best.branch, order.work))) return best;

  // The best worker's branch is full, so prefer a worker with room that would finish almost as early.
  const Workforce::Choice other = soonest(now, order.work, arrivals, true);
  if (arrivals.refill_period) best.done = std::max(best.done, best.free + arrivals.refill_period(best, window_));
  return Workforce::hardly_later(other, best, now) ? other : best;
}

void SimulatedManager::dispatch(Time now, const Callbacks& callbacks) {
  std::vector<Cursor> cursors;
  for (auto& [kind, queue] : waiting_)
    if (!queue.empty()) cursors.push_back({&queue, queue.begin()});

  std::vector<Workforce::Choice> reserved;  // for the tasks that wait for their best worker
  while (!cursors.empty()) {
    const auto cursor = std::ranges::min_element(cursors, {}, [](const Cursor& each) { return each.next->first; });
    const SimulatedOrder& order = *cursor->next->second;
    const std::size_t passed_most = kPassedTasksMax + (order.only == kNobody ? 0 : loads_.workers_seen());
    if (cursor->passed >= passed_most || !anybody_has_room(order.work)) {
      cursors.erase(cursor);
      continue;
    }

    const Workforce::Choice choice = choose(now, order, callbacks.arrivals(order.task));
    if (choice.worker != kNobody && has_room(room_in(choice.branch, order.work))) {
      cursor->next = cursor->queue->erase(cursor->next);
      note_given(order, choice);
      callbacks.give(order.task, choice);
    } else {
      if (choice.worker != kNobody)
        workforce_.book(reserved.emplace_back(choice).worker, choice.done, choice.slots, choice.memory);
      ++cursor->next;
      cursor->passed++;
    }
    if (cursor->next == cursor->queue->end()) cursors.erase(cursor);
  }

  cancel_provisional_bookings(workforce_, now, reserved);
}

void SimulatedManager::count(const Workforce::Work& work, std::uint32_t branch, std::int64_t sign) {
  const std::int64_t cores = sign * work.details->cores;
  Branch& own = branches_.at(branch);
  own.all.given += cores;
  all_.given += cores;
  CONCLAVE_ASSERT(own.all.given >= 0);
  if (!work.by_role) return;
  own.roles.at(work.kind).given += cores;
  roles_.at(work.kind).given += cores;
}

void SimulatedManager::note_given(const SimulatedOrder& order, const Workforce::Choice& choice) {
  waiting_count_--;
  count(order.work, choice.branch, 1);
  loads_.book(workforce_, {choice.worker, choice.takes, choice.done, choice.slots, choice.memory});
}

void SimulatedManager::note_result(Time now, const SimulatedOrder& order, const Workforce::Choice& choice) {
  count(order.work, choice.branch, -1);
  workforce_.unmark(choice.branch);
  loads_.release(workforce_, now, {choice.worker, choice.takes, choice.done, choice.slots, choice.memory});
}

bool SimulatedManager::may_borrow(const SimulatedOrder& order) const {
  constexpr std::uint32_t kLoansMax = 2;  // so that a task cannot circle among teams that all leave it waiting
  if (order.work.details->restricted() || order.loans >= kLoansMax) return false;
  const auto role = roles_.find(order.work.kind);
  return !order.work.by_role || (role != roles_.end() && role->second.given < role->second.cores);
}

bool SimulatedManager::can_lend_to(const SimulatedManager& borrower) const {
  return std::ranges::any_of(waiting_, [&](const auto& each) {
    return !each.second.empty() && borrower.may_borrow(*each.second.rbegin()->second);
  });
}

std::vector<std::uint32_t> SimulatedManager::lend_to(const SimulatedManager& borrower) {
  std::vector<std::uint32_t> lent;
  for (auto& [kind, queue] : waiting_) {
    const auto share =
        static_cast<std::int64_t>(queue.size()) * borrower.all_.cores / (borrower.all_.cores + all_.cores);
    for (std::int64_t left = std::max(std::min(share, std::ssize(queue) / 2), borrower.idle_cores());
         left > 0 && !queue.empty() && borrower.may_borrow(*queue.rbegin()->second); left--) {
      lent.push_back(queue.rbegin()->second->task);
      queue.erase(std::prev(queue.end()));
    }
  }
  waiting_count_ -= lent.size();
  return lent;
}

}  // namespace conclave

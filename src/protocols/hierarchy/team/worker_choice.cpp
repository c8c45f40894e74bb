#include "protocols/hierarchy/team/worker_choice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/user_error.hpp"
#include "protocols/hierarchy/role_switching.hpp"

namespace conclave {

namespace {

/// A queue up to this length is unlikely to have a task for each role, so its tasks wait for a holder without room.
constexpr std::size_t kShortQueueMax = 8;

/// The work at one worker that would delay a new task.
struct WorkAhead {
  Duration equal_or_higher{};  ///< The core time of the tasks that the new one cannot overtake.
  std::uint32_t lower_slots = 0;
  Duration lower_yields = kLongestDuration;  ///< The time until the first running task of a lower priority yields.
};

}  // namespace

Workforce::Choice WorkerChoice::choose(const View& view, const HierarchyDelegate& order) {
  if (rules_.scheduler && order.kind != OrderKind::by_manager && !estimates_.follows_plan(order))
    if (const Workforce::Choice chosen = ask_scheduler(view, order); chosen.worker != kNobody) return chosen;

  // Without a window a team holds whole jobs, and its leader decides what goes first.
  if (priority_of(order) > tasks_.lowest_priority() && rules_.window < kTasksMax && !estimates_.follows_plan(order))
    if (const Workforce::Choice chosen = soonest_overtaking(view, order); chosen.worker != kNobody) return chosen;

  const Workforce::Choice best = or_idle(view, order, soonest(view, order, kNobody, false));
  return or_holder(view, order, has_room_for(best, order) ? best : or_now(view, order, best));
}

Workforce::Choice WorkerChoice::soonest(const View& view, const HierarchyDelegate& order, AgentId excluded,
                                        bool needs_room) {
  const Workforce& workforce = estimates_.workforce();
  const OrderSender& sender = tasks_.sender();

  const std::uint64_t all = sender.missing_bytes(order, kNobody);
  std::vector<std::uint32_t> near;  // These branches already hold some of the inputs.
  if (all > kBulkBytes)
    sender.for_each_holder_of_input(order, [&](AgentId holder) {
      if (subordinates_.has(holder)) near.push_back(index(holder));
    });
  std::sort(near.begin(), near.end());
  near.erase(std::unique(near.begin(), near.end()), near.end());

  const BranchRoutes::Bytes traffic = sender.traffic_of(order, all);
  const Time there = view.now + sender.routes().least_delay(traffic);
  Workforce::Work work = estimates_.work_of(order);
  // Without a priority, several cores or memory, has_room() depends only on the role that a task needs.
  if (needs_room && priority_of(order) == 0 && !is_wide(order)) work.room = work.by_role ? work.kind + 2 : 1;
  work.skips_closed = true;

  // Marks would change the heaps that a search is walking, so they are set after it.
  std::vector<std::pair<AgentId, std::uint32_t>> marks;
  const auto arrival = [&](std::uint32_t branch) {
    const AgentId head = agent(branch);
    const Subordinate& subordinate = subordinates_.at(head);
    if (!subordinate.accepts_tasks()) marks.emplace_back(head, Workforce::kClosed);
    if (head == excluded || !subordinate.accepts(order.name)) return kFarFuture;
    if (needs_room && !subordinates_.has_room(subordinate, order)) {
      marks.emplace_back(head, work.room);
      return kFarFuture;
    }
    return std::binary_search(near.begin(), near.end(), branch) ? sender.arrival_time(view.now, order, head)
                                                                : view.now + sender.routes().delay(head, traffic);
  };

  if (excluded == kNobody && !needs_room && estimates_.follows_plan(order))
    if (const Time at = arrival(workforce.kind(order.only).branch); at != kFarFuture)
      return workforce.of(order.only, work, at);

  // Marks cannot say which branches lack room for a wide task, so only those that have it are searched.
  const bool lists_open = needs_room && is_wide(order);
  std::vector<std::uint32_t> open;
  if (lists_open)
    for (const auto& [head, subordinate] : subordinates_.all())
      if (subordinates_.has_room(subordinate, order)) open.push_back(index(head));

  for (;;) {
    const Workforce::Choice choice =
        workforce.soonest(work, lists_open ? open : near, lists_open ? kFarFuture : there, arrival);
    for (const auto& [head, room] : std::exchange(marks, {})) estimates_.mark_full(head, room);
    if (!estimates_.postpone_if_late(view.now, choice)) return choice;
  }
}

Workforce::Choice WorkerChoice::ask_scheduler(const View& view, const HierarchyDelegate& order) const {
  CONCLAVE_ASSERT(rules_.scheduler != nullptr);
  const Workforce& workforce = estimates_.workforce();
  const Workforce::Work work = estimates_.work_of(order);

  std::vector<Workforce::Choice> choices;
  std::vector<WorkerCandidate> candidates;
  for (const AgentId worker : workforce.able_workers(work)) {
    const Subordinate& subordinate = subordinates_.at(estimates_.branch_of(worker));
    if (!subordinate.accepts(order.name) || !subordinates_.has_room(subordinate, order)) continue;
    const Workforce::Choice choice =
        workforce.of(worker, work, tasks_.sender().arrival_time(view.now, order, subordinate.agent));
    choices.push_back(choice);
    candidates.push_back({worker, estimates_.loads().tasks(worker), choice.done - choice.takes, choice.done});
  }
  if (candidates.empty()) return {};

  const ReadyTask task{order.name.job, order.name.task, order.task.flops, order.task.kind, order.urgency, view.now};
  const std::size_t chosen = rules_.scheduler->choose(task, candidates);
  if (chosen >= choices.size())
    throw UserError(fmt::format("the scheduler chose candidate {} for task {}; expected an index below {}", chosen,
                                order.name.task, choices.size()));
  return choices[chosen];
}

WorkerChoice::Opening WorkerChoice::opening_for(const View& view, const HierarchyDelegate& order,
                                                std::uint32_t idle_beats) const {
  Opening opening;
  std::vector<std::uint32_t> branches;
  for (const auto& [head, subordinate] : subordinates_.all()) {
    const std::int64_t cores = subordinate.free_cores_for(order);
    if (subordinate.branch.idle_beats < idle_beats || cores < details_of(order.task).cores ||
        !subordinate.accepts(order.name))
      continue;
    opening.cores += cores;
    branches.push_back(index(head));
  }

  if (!branches.empty()) opening.worker = tasks_.soonest_in(view, order, branches).worker;
  return opening;
}

bool WorkerChoice::anybody_has_room(const HierarchyDelegate& order) {
  const AgentMap<Subordinate>& all = subordinates_.all();
  const auto has_room = [&](const auto& each) {
    return each.second.history.joined && subordinates_.has_room(each.second, order);
  };

  if (details_of(order.task).constrained()) {
    const Workforce::Work work = estimates_.work_of(order);
    return std::ranges::any_of(all, [&](const auto& each) {
      return has_room(each) && estimates_.workforce().anybody_can_in(index(each.first), work);
    });
  }

  if (const auto last = all.find(last_with_room_); last != all.end() && has_room(*last)) return true;
  const auto found = std::ranges::find_if(all, has_room);
  last_with_room_ = found == all.end() ? kNobody : found->first;
  return found != all.end();
}

bool WorkerChoice::has_room_for(const Workforce::Choice& choice, const HierarchyDelegate& order) const {
  return choice.worker == kNobody || subordinates_.has_room(subordinates_.at(agent(choice.branch)), order);
}

/// Like soonest(), for a task that overtakes those of lower priorities. Only branches with room qualify.
Workforce::Choice WorkerChoice::soonest_overtaking(const View& view, const HierarchyDelegate& order) const {
  const Workforce& workforce = estimates_.workforce();
  const OrderSender& sender = tasks_.sender();

  std::map<AgentId, WorkAhead> ahead;
  for (const auto& [head, subordinate] : subordinates_.all())
    for (const auto& [name, given] : subordinate.record.given) {
      WorkAhead& work = ahead[given.worker];
      const Duration left = given.left(view.now);
      if (priority_of(*given.order) >= priority_of(order)) {
        work.equal_or_higher += left * given.slots;
        continue;
      }
      const Duration slice = details_of(given.order->task).time_slice;
      work.lower_slots += given.slots;
      if (given.due - given.takes <= view.now + sender.routes().delay(head, {}))
        work.lower_yields = std::min(work.lower_yields, slice > Duration() ? std::min(slice, left) : left);
    }

  Workforce::Choice best{.done = kFarFuture};
  const Workforce::Work work = estimates_.work_of(order);
  for (const AgentId worker : workforce.able_workers(work)) {
    const Subordinate& subordinate = subordinates_.at(estimates_.branch_of(worker));
    if (!subordinate.accepts(order.name) || !subordinates_.has_room(subordinate, order)) continue;

    const Time arrival = sender.arrival_time(view.now, order, subordinate.agent);
    Workforce::Choice choice = workforce.of(worker, work, arrival);
    const WorkAhead& before = ahead[worker];
    const std::uint32_t cores = workforce.cores(worker);
    const bool blocked = before.lower_slots + choice.slots > cores && before.lower_yields < kLongestDuration;
    const Time start = view.now + before.equal_or_higher / cores + (blocked ? before.lower_yields : Duration());
    choice.done = std::max(start, arrival) + choice.takes;
    Workforce::keep_better(best, choice);
  }
  return best;
}

/// Replaces `best` by an idle worker that is about as fast, if the branch of `best` has no free core. The count of
/// cores overrides the estimates, because a branch assigns tasks itself and may have work that the estimates lack.
Workforce::Choice WorkerChoice::or_idle(const View& view, const HierarchyDelegate& order,
                                        const Workforce::Choice& best) const {
  if (best.worker == kNobody || order.kind == OrderKind::by_manager || estimates_.follows_plan(order)) return best;
  const Subordinate& subordinate = subordinates_.at(agent(best.branch));
  if ((!subordinate.is_team() && !subordinate.hides_load()) || subordinate.free_cores_for(order) > 0) return best;

  const AgentId worker = opening_for(view, order, 0).worker;
  if (worker == kNobody) return best;
  const Time arrival = tasks_.sender().arrival_time(view.now, order, estimates_.branch_of(worker));
  const Workforce::Choice idle = estimates_.workforce().of(worker, estimates_.work_of(order), arrival);
  return arrival + idle.takes <= best.done + tolerated_delay(best.takes) && has_room_for(idle, order) ? idle : best;
}

/// Replaces `best`, whose branch is full, by a worker with room that would finish almost as early. Less urgent tasks
/// would overtake a task that always waits for the best worker.
Workforce::Choice WorkerChoice::or_now(const View& view, const HierarchyDelegate& order,
                                       const Workforce::Choice& best) {
  if (estimates_.follows_plan(order)) return best;
  const Workforce::Choice other = soonest(view, order, kNobody, true);

  Workforce::Choice awaited = best;
  const Duration refill = tasks_.sender().routes().refill_period(agent(best.branch), best.takes, rules_.window);
  awaited.done = std::max(best.done, best.free + refill);
  return Workforce::hardly_later(other, awaited, view.now) ? other : awaited;
}

/// Replaces `best` by a holder of the task's role if that loses little time, so that workers seldom switch roles
/// (role_switching.hpp). It never changes an order of work that the user has chosen.
Workforce::Choice WorkerChoice::or_holder(const View& view, const HierarchyDelegate& order,
                                          const Workforce::Choice& best) const {
  const ExpectedRoles* roles = estimates_.expected_roles();
  const std::uint32_t role = roles ? role_bit(order) : 0;
  if (role == 0 || best.worker == kNobody || estimates_.follows_plan(order) || roles->holds(best.worker, role))
    return best;

  const Workforce& workforce = estimates_.workforce();
  const WorkerLoads& loads = estimates_.loads();
  const TaskQueue& queue = tasks_.queue();
  const Workforce::Work work = estimates_.work_of(order);
  const auto is_idle = [&](const Workforce::Choice& choice) {
    return loads.tasks(choice.worker) < workforce.cores(choice.worker) &&
           subordinates_.at(agent(choice.branch)).free_cores_for(order) > 0;
  };

  // A worker with several cores must end its tasks before it can change, so `best` may be later than it seems.
  const bool drains = workforce.cores(best.worker) > 1 && loads.tasks(best.worker) > 0;
  const bool at_once = !drains && subordinates_.at(agent(best.branch)).free_cores_for(order) > 0;
  const bool keeps_turn = !queue.empty() && is_stated_before(order, queue.last());
  const bool has_backlog = !at_once && !keeps_turn && 2 * (tasks_.given() + queue.size()) > 3 * subordinates_.cores();
  const bool may_wait = drains || (has_backlog && queue.size() <= kShortQueueMax);

  Workforce::Choice holder{.done = kFarFuture};
  Workforce::Choice other = drains ? holder : best;
  for (const auto& [worker, expected] : roles->workers()) {
    const bool holds = (expected.held & role) != 0;
    if ((!holds && !drains) || !workforce.can(worker, work)) continue;
    const Subordinate& subordinate = subordinates_.at(estimates_.branch_of(worker));
    if (!subordinate.accepts(order.name) || (!may_wait && !subordinates_.has_room(subordinate, order))) continue;

    Time start = tasks_.sender().arrival_time(view.now, order, subordinate.agent);
    if (!holds && loads.tasks(worker) > 0) start = std::max(start, expected.busy_until);
    const Workforce::Choice choice = workforce.of(worker, work, start);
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

}  // namespace conclave

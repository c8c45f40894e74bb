// Assigns waiting tasks to subordinates, and starts speculative copies of late tasks.

#include <fmt/format.h>

#include <algorithm>

#include "core/estimate.hpp"
#include "core/user_error.hpp"
#include "protocols/hierarchy/role_switching.hpp"
#include "protocols/hierarchy/team/team.hpp"
#include "words/hierarchy/move_note.hpp"

namespace conclave {

namespace {

/// The work at one worker that would delay a new task.
struct WorkAhead {
  Duration equal_or_higher{};  ///< The core time of the tasks that the new one cannot overtake.
  std::uint32_t lower_slots = 0;
  Duration lower_yields = kLongestDuration;  ///< The time until the first running task of a lower priority yields.
};

/// A second worker must be expected to save at least 20% of the time that a task has left.
bool saves_enough(const Workforce::Choice& choice, Time now, Duration left) {
  return choice.worker != kNobody && (choice.done - now) * 5 <= left * 4;
}

}  // namespace

bool Team::has_room(const Report& report, const HierarchyDelegate& order) const {
  const std::uint32_t kind = order.task.kind;
  const bool any_worker = order.kind != OrderKind::by_role || kind == kNoSkill ||
                          (expected_roles_ && count_at(report.by_kind, kind) == report.workers);
  const std::uint64_t given = report.given.cores_from(priority_of(order), any_worker ? kNoSkill : kind);
  const std::uint64_t cores = any_worker ? report.workers : count_at(report.by_kind, kind);
  const TaskDetails& needs = details_of(order.task);
  // Tasks of a higher priority overtake those that wait at a worker, so only the others are held back for memory.
  const bool counts_memory = needs.memory > 0 && needs.priority == 0 && report.memory != UINT64_MAX;

  // With a window of 1 no task queues in the branch, so all cores and all memory of a task must be free.
  if (rules_.window == 1)
    return given + std::max(1u, needs.cores) <= cores &&
           (!counts_memory || report.given.memory() + needs.memory <= report.memory);
  return given < rules_.window * cores && (!counts_memory || report.given.memory() / rules_.window < report.memory);
}

bool Team::anybody_has_room(const HierarchyDelegate& order) {
  const auto room = [&](const Report& report) { return report.joined && has_room(report, order); };
  if (!details_of(order.task).constrained()) {
    if (const auto last = reports_.find(last_with_room_); last != reports_.end() && room(last->second)) return true;
    const auto found = std::ranges::find_if(reports_, [&](const auto& each) { return room(each.second); });
    last_with_room_ = found == reports_.end() ? kNobody : found->first;
    return found != reports_.end();
  }

  const Workforce::Work work = work_of(order);
  return std::ranges::any_of(reports_, [&](const auto& each) {
    return room(each.second) && workforce_.anybody_can_in(index(each.first), work);
  });
}

bool Team::anybody_accepts(const HierarchyDelegate& order) const {
  return std::ranges::any_of(
      reports_, [&](const auto& each) { return each.second.accepts_tasks() && has_room(each.second, order); });
}

Workforce::Work Team::work_of(const HierarchyDelegate& order) const {
  const bool by_role = order.kind == OrderKind::by_role && order.task.kind != kNoSkill;
  return {.flops = order.task.flops,
          .kind = order.task.kind,
          .by_role = by_role,
          .details = order.task.details ? &*order.task.details : nullptr,
          .avoided = order.avoids_electors ? rules_.electors : AgentRange()};
}

/// True if the order names a worker that can execute it. With `rebalance`, a plan is ignored while that worker's
/// estimated speed is corrected, but a further attempt still goes to the author of the previous one.
bool Team::follows_plan(const HierarchyDelegate& order) const {
  if (order.only == kNobody || !workforce_.can(order.only, work_of(order))) return false;
  if (order.binding_plan && !rules_.rebalance) return true;
  return !speeds_.is_corrected(order.only) || details_of(order.task).previous != kNoTask;
}

Workforce::Choice Team::soonest(const View& view, const HierarchyDelegate& order, AgentId but, bool now) {
  const std::uint64_t all = sender_.missing_bytes(order, kNobody);
  std::vector<std::uint32_t> near;  // the branches that already hold some of the inputs
  if (all > kBulkBytes)
    sender_.for_each_holder_of_input(order, [&](AgentId holder) {
      if (has(holder)) near.push_back(index(holder));
    });
  std::sort(near.begin(), near.end());
  near.erase(std::unique(near.begin(), near.end()), near.end());

  const BranchRoutes::Bytes traffic = sender_.traffic_of(order, all);
  const Time there = view.now + sender_.routes().least_delay(traffic);
  Workforce::Work work = work_of(order);
  // Without a priority, several cores or memory, has_room() depends only on the role that a task needs.
  if (now && priority_of(order) == 0 && !is_wide(order)) work.room = work.by_role ? work.kind + 2 : 1;
  work.skips_closed = true;

  std::vector<std::pair<std::uint32_t, std::uint32_t>> found_full;  // each branch with its mark
  const auto arrival = [&](std::uint32_t branch) {
    const AgentId agent = conclave::agent(branch);
    const Report& report = reports_.at(agent);
    if (!report.accepts_tasks()) found_full.emplace_back(branch, Workforce::kClosed);
    if (agent == but || !report.accepts(order.name)) return kFarFuture;
    if (now && !has_room(report, order)) {
      found_full.emplace_back(branch, work.room);
      return kFarFuture;
    }
    return std::binary_search(near.begin(), near.end(), branch) ? sender_.arrival_time(view.now, order, agent)
                                                                : view.now + sender_.routes().delay(agent, traffic);
  };

  if (but == kNobody && !now && follows_plan(order))
    if (const Time at = arrival(workforce_.kind(order.only).branch); at != kFarFuture)
      return workforce_.of(order.only, work, at);

  // Marks cannot say which branches lack room for a wide task, so only those that have it are searched.
  const bool lists_open = now && is_wide(order);
  std::vector<std::uint32_t> open;
  if (lists_open)
    for (const auto& [agent, report] : reports_)
      if (has_room(report, order)) open.push_back(index(agent));

  for (;;) {
    const Workforce::Choice choice =
        workforce_.soonest(work, lists_open ? open : near, lists_open ? kFarFuture : there, arrival);
    for (const auto& [branch, room] : std::exchange(found_full, {})) workforce_.mark_full(branch, room);
    if (!loads_.postpone_if_late(workforce_, view.now, choice)) return choice;
  }
}

/// Like soonest(), for a task that overtakes those of lower priorities. Chooses kNobody if no worker can take it now.
Workforce::Choice Team::soonest_overtaking(const View& view, const HierarchyDelegate& order) {
  std::map<AgentId, WorkAhead> ahead;
  for (const auto& [agent, report] : reports_)
    for (const auto& [name, given] : report.given) {
      WorkAhead& work = ahead[given.worker];
      const Duration left = given.left(view.now);
      if (priority_of(*given.order) >= priority_of(order)) {
        work.equal_or_higher += left * given.slots;
        continue;
      }
      const Duration slice = details_of(given.order->task).time_slice;
      work.lower_slots += given.slots;
      if (given.due - given.takes <= view.now + sender_.routes().delay(agent, {}))
        work.lower_yields = std::min(work.lower_yields, slice > Duration() ? std::min(slice, left) : left);
    }

  Workforce::Choice best{.done = kFarFuture};
  const Workforce::Work work = work_of(order);
  for (const AgentId worker : workforce_.able_workers(work)) {
    const AgentId branch = agent(workforce_.kind(worker).branch);
    if (const Report& report = reports_.at(branch); !report.accepts(order.name) || !has_room(report, order)) continue;
    const Time arrival = sender_.arrival_time(view.now, order, branch);
    Workforce::Choice choice = workforce_.of(worker, work, arrival);
    const WorkAhead& before = ahead[worker];
    const std::uint32_t cores = workforce_.cores(worker);
    const bool blocked = before.lower_slots + choice.slots > cores && before.lower_yields < kLongestDuration;
    const Time start = view.now + before.equal_or_higher / cores + (blocked ? before.lower_yields : Duration());
    choice.done = std::max(start, arrival) + choice.takes;
    Workforce::keep_better(best, choice);
  }
  return best;
}

/// Lets the subordinates at which this task was overdue receive it again. Returns false if there are none.
bool Team::forgive(TaskName name) {
  std::size_t forgiven = 0;
  for (auto& [agent, report] : reports_) forgiven += report.missed.erase(name);
  return forgiven > 0;
}

bool Team::has_room_for(const Workforce::Choice& choice, const HierarchyDelegate& order) const {
  return choice.worker == kNobody || has_room(reports_.at(agent(choice.branch)), order);
}

/// Called when the best worker's branch is full. Prefers a worker with room that would finish almost as early, because
/// less urgent tasks would overtake a task that always waits for the best worker.
Workforce::Choice Team::or_now(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best) {
  if (follows_plan(order)) return best;
  const Workforce::Choice other = soonest(view, order, kNobody, true);
  Workforce::Choice awaited = best;
  awaited.done =
      std::max(best.done, best.free + sender_.routes().refill_period(agent(best.branch), best.takes, rules_.window));
  return Workforce::hardly_later(other, awaited, view.now) ? other : awaited;
}

/// Lets the configured scheduler choose among the workers that can take the task now. Chooses kNobody if there is none.
Workforce::Choice Team::ask_scheduler(const View& view, const HierarchyDelegate& order) {
  const Workforce::Work work = work_of(order);
  std::vector<Workforce::Choice> choices;
  std::vector<WorkerCandidate> candidates;
  for (const AgentId worker : workforce_.able_workers(work)) {
    const AgentId branch = agent(workforce_.kind(worker).branch);
    const Report& report = reports_.at(branch);
    if (!report.accepts(order.name) || !has_room(report, order)) continue;
    const Workforce::Choice choice = workforce_.of(worker, work, sender_.arrival_time(view.now, order, branch));
    choices.push_back(choice);
    candidates.push_back({worker, loads_.tasks(worker), choice.done - choice.takes, choice.done});
  }
  if (candidates.empty()) return {};

  const ReadyTask task{order.name.job, order.name.task, order.task.flops, order.task.kind, order.urgency, view.now};
  const std::size_t chosen = rules_.scheduler->choose(task, candidates);
  if (chosen >= choices.size())
    throw UserError(fmt::format("the scheduler chose candidate {} for task {}; expected an index below {}", chosen,
                                order.name.task, choices.size()));
  return choices[chosen];
}

/// The worker for a waiting task. Its branch may have no room yet.
Workforce::Choice Team::choose(const View& view, const HierarchyDelegate& order) {
  if (rules_.scheduler && order.kind != OrderKind::by_manager && !follows_plan(order))
    if (const Workforce::Choice chosen = ask_scheduler(view, order); chosen.worker != kNobody) return chosen;
  // Without a window a team holds whole jobs, and its leader decides what goes first.
  if (priority_of(order) > lowest_priority_ && rules_.window < kTasksMax && !follows_plan(order))
    if (const Workforce::Choice chosen = soonest_overtaking(view, order); chosen.worker != kNobody) return chosen;

  const Workforce::Choice best = or_idle(view, order, soonest(view, order, kNobody, false));
  return or_holder(view, order, has_room_for(best, order) ? best : or_now(view, order, best));
}

/// Called when the task waits for `best`. Returns false if no later task of its class should be considered in this
/// pass.
bool Team::plans_further(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best,
                         std::size_t bookings) {
  if (!anybody_has_room(order) || (bookings >= workers_ && !anybody_accepts(order))) return false;
  if (budget_.has_credit()) return true;
  if (budget_.is_deep(workers_)) return false;
  if (follows_plan(order)) return true;
  return budget_.is_within_reach(soonest(view, order, kNobody, true), best, view.now);
}

std::vector<OrderPtr> Team::dispatch(const View& view, Epoch epoch, Outbox& out) {
  if (pool_) update_pool({view.now, epoch, out});
  if (reports_.empty()) return give_away_all();
  if (is_batch_system()) return dispatch_batch(view, epoch, out);

  std::vector<OrderPtr> own;
  TaskQueue::Pass pass(queue_);
  const auto keep = [&] {
    held_.erase(pass.order()->name);
    own.push_back(pass.order());
    pass.take();
  };

  std::vector<Workforce::Choice> reserved;          // provisional bookings for waiting tasks; undone below
  std::map<std::uint32_t, std::uint64_t> blocking;  // for each kind, the job whose task waits for cores or memory
  const auto is_blocked = [&](const HierarchyDelegate& order) {
    const auto first = blocking.find(order.task.kind);
    return first != blocking.end() && first->second != order.name.job;
  };

  while (pass.has_task() && (!full() || priority_of(*pass.order()) > 0)) {
    const OrderPtr order = pass.order();
    if (!pass.examine(is_blocked(*order))) continue;
    const Workforce::Choice choice = choose(view, *order);

    if (choice.worker == kNobody) {
      if (forgive(order->name)) continue;
      if (details_of(order->task).constrained() && !has_worker_for(*order) && manager_fits(view.self, *order)) {
        keep();
        continue;
      }
      pass.skip_class();
      stranded_ = true;
      pass.leave();
      continue;
    }

    const AgentId to = agent(choice.branch);
    Report& report = reports_.at(to);
    if (!has_room(report, *order)) {
      const bool goes_on = plans_further(view, *order, choice, reserved.size());
      if (!goes_on) pass.skip_class();
      if (rules_.window == 1 && is_wide(*order)) blocking.try_emplace(order->task.kind, order->name.job);
      reserved.push_back(choice);
      budget_.note_booking(choice.done, goes_on && !follows_plan(*order));
      workforce_.book(choice.worker, choice.done, choice.slots, choice.memory);
      pass.leave();
      continue;
    }

    if (order->kind == OrderKind::by_manager && report.members == 1) {
      keep();
      continue;
    }
    budget_.note_assignment();
    if (give_in_role(view, pass.position(), choice.worker)) continue;
    if (order->binding_plan && speeds_.is_corrected(order->only) && choice.worker != order->only)
      note_task_move(order->name.job, order->name.task, out);
    pass.take();
    give(view, to, order, choice);
  }

  pass.finish();
  send_waiting(view, epoch, out);
  cancel_provisional_bookings(workforce_, view.now, reserved);
  budget_.end_pass(workers_);
  return own;
}

/// True if the tasks that the worker was given earlier leave too few cores or too little memory for this one.
bool Team::waits_at_worker(const Report& report, const TaskAssignment& given) const {
  std::uint32_t slots = 0;
  std::uint64_t memory = 0;
  for (const auto& [name, other] : report.given) {
    const bool is_ahead =
        other.worker == given.worker && std::tie(other.since, other.due) < std::tie(given.since, given.due);
    if (!is_ahead || other.redundant || other.finished) continue;
    slots += other.slots;
    memory += other.memory();
  }
  return slots > 0 && (slots + given.slots > workforce_.cores(given.worker) ||
                       memory + given.memory() > workforce_.memory(given.worker));
}

bool Team::would_end_sooner(const View& view, const HierarchyDelegate& order, Duration left) {
  if (!has_worker_for(order)) return false;
  Workforce::Choice choice = soonest(view, order, kNobody, false);
  if (choice.worker == kNobody) return false;

  // The tasks that the branch has from an earlier manager are not booked, but come first. Their sizes are unknown here,
  // so each counts like this one.
  const Report& report = reports_.at(agent(choice.branch));
  const auto is_unbooked = [&](TaskName name) { return !report.given.contains(name); };
  const auto unbooked = static_cast<std::uint64_t>(std::ranges::count_if(report.inherited, is_unbooked));
  choice.done += std::min(left, repeated(choice.takes, unbooked / std::max(1u, report.workers)));
  return saves_enough(choice, view.now, left);
}

void Team::dispatch_again(const View& view, Epoch epoch, Outbox& out) {
  // Waiting tasks have the first claim on idle workers. But pinned tasks cannot move there, so they would wait forever
  // behind a worker that hangs.
  const bool has_backlog = !queue_.empty() || given_ >= workers_;
  const auto hangs = [&](const TaskAssignment& given) {
    return (view.now - given.due - std::chrono::seconds(1)) / 3 > deadlines_.longest_task() && given.is_delivered() &&
           is_pinned(*given.order);
  };

  std::vector<std::tuple<Duration, TaskName, AgentId>> late;  // expected remaining time, task and holder
  for (const auto& [agent, report] : reports_)
    for (const auto& [name, given] : report.given) {
      if (has_backlog && !hangs(given)) continue;
      if (given.redundant || given.finished || doubled_.contains(name) || given.order->kind == OrderKind::by_manager)
        continue;
      if (overdue_copies(*given.order) > 0) continue;
      if (given.due >= view.now && follows_plan(*given.order)) continue;  // on schedule
      if (rules_.speculate_after && view.now - given.due < *rules_.speculate_after) continue;
      // A copy of a task that has not started would move it.
      if (is_pinned(*given.order) && !given.plan_outdated && waits_at_worker(report, given)) continue;
      late.emplace_back(given.due < view.now ? view.now - given.due : given.due - view.now, name, agent);
    }
  if (has_backlog && late.empty()) return;

  std::sort(late.rbegin(), late.rend());
  for (const auto& [left, name, holder] : late) {
    const TaskAssignment& given = reports_.at(holder).given.at(name);
    const OrderPtr order = given.order;
    const Workforce::Choice choice = soonest(view, *order, holder, false);

    if (!saves_enough(choice, view.now, left)) continue;
    const bool under_way = given.due - given.takes <= view.now;  // a running task is copied only to an idle core
    if (under_way && loads_.tasks(choice.worker) >= workforce_.cores(choice.worker)) continue;

    const AgentId to = agent(choice.branch);
    if (!has_room(reports_.at(to), *order) || reports_.at(to).given.contains(name)) continue;
    if (reports_.at(to).hides_load() && free_cores(reports_.at(to), *order) <= 0) continue;
    doubled_.insert(name);
    give(view, to, order, choice);
  }
  send_waiting(view, epoch, out);
}

void Team::give(const View& view, AgentId agent, const OrderPtr& order, const Workforce::Choice& choice) {
  Report& report = reports_.at(agent);
  TaskAssignment assignment{.order = order,
                            .since = view.now,
                            .ended_bytes_at_start = deadlines_.ended_bytes(),
                            .worker = choice.worker,
                            .takes = choice.takes,
                            .due = choice.done,
                            .slots = choice.slots};
  deadlines_.note_assigned(assignment);
  deadlines_.note_possible_time(at_slowest_contractor(choice.worker, choice.takes));
  report.given.assign(std::move(assignment));
  note_change(agent);

  lowest_priority_ = std::min(lowest_priority_, priority_of(*order));
  highest_priority_ = std::max(highest_priority_, priority_of(*order));
  given_++;
  sender_.add(agent, order);

  if (choice.worker == kNobody) return;
  if (expected_roles_) expected_roles_->note_task(choice.worker, role_bit(*order), choice.done);
  // A task that overtakes others ends early, and delays them.
  const Time busy =
      workforce_.cores(choice.worker) > 1 ? choice.done : std::max(choice.done, choice.free + choice.takes);
  loads_.book(workforce_, {choice.worker, choice.takes, busy, choice.slots, details_of(order->task).memory});
}

}  // namespace conclave

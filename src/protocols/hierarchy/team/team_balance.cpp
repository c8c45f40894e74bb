// Moves tasks that have not started. A manager assigns a task by estimates, before a worker is free for it. So the task
// can end up waiting in one branch while a worker of another is idle.
//
//   manager     -> subordinate   reclaim   return up to n of these tasks, if they have not started
//   subordinate -> manager       result    marked as untried
//
// A subordinate forwards the request down its branch, because only a worker knows which tasks have started. So a move
// never discards work. If the returned task is lost, the subordinate's heartbeat lacks it, and the order is sent again.
//
// A manager counts cores: a branch has an idle worker if it has fewer tasks of a kind than workers for it, and a
// waiting task if it has more. A task stays if the idle worker would end it later, because it is slow or lacks the
// data. A branch whose load differs from what it was given says so (load.hpp).
//
// Moves would hide the faults of a bad scheduler, so a static schedule pins its tasks, and `rebalance: false` pins all.
//
// Assigning tasks only to free workers would avoid moves, but cost a round trip through all levels for each task.
// Speculative copies also reach idle workers, but can execute a task twice. Counts of idle and waiting tasks in the
// heartbeats would be exact for workers with several roles, but would enlarge every heartbeat. So a worker can be idle
// for a few heartbeats before a task reaches it, and without heartbeats only teams move tasks.

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include "protocols/hierarchy/team/load.hpp"
#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

namespace {

/// A worker that is idle at only one heartbeat may be about to get a task anyway.
constexpr std::uint32_t kIdleBeatsUntilReclaim = 2;

/// A reported load expires after this many heartbeats, in case the message that ended it was lost.
constexpr std::uint32_t kLoadBeatsMax = 3;

bool needs_role(const HierarchyDelegate& order) {
  return order.kind == OrderKind::by_role && order.task.kind != kNoSkill;
}

}  // namespace

std::int64_t Team::free_cores(const Report& report, const HierarchyDelegate& order) {
  const std::int64_t all = report.free_cores();
  if (!needs_role(order)) return all;
  const std::int64_t own = report.free_cores(order.task.kind);
  return report.several_roles ? std::min(all, own) : own;
}

bool Team::has_idle_worker(const Report& report) {
  for (std::uint32_t kind = 0; !report.several_roles && kind < report.by_kind.size(); kind++)
    if (report.free_cores(kind) > 0) return true;
  return report.free_cores() > 0;
}

bool Team::has_excess(const Report& report) {
  for (std::uint32_t kind = 0; kind < report.by_kind.size(); kind++)
    if (report.by_kind[kind] > 0 && report.free_cores(kind) < 0) return true;
  return report.free_cores() < 0;
}

bool Team::note_load(AgentId from, const HierarchyLoad& load) {
  const auto known = reports_.find(from);
  if (known == reports_.end()) return false;
  Report& report = known->second;

  HierarchyLoad counted;
  report.borrowed.clear();
  for (const TaskName name : load.names) {
    if (const auto given = report.given.find(name); given != report.given.end()) {
      counted.add(given->second.order->task);
    } else if (held_.contains(name)) {
      report.borrowed.push_back(name);
    }
  }

  std::vector<std::int64_t> by_kind(kKinds);
  for (std::uint32_t kind = 0; kind < kKinds; kind++)
    by_kind[kind] = std::int64_t{count_at(load.by_kind, kind)} - count_at(counted.by_kind, kind);
  // An inherited task that occupies no worker, such as a promoted worker's own, is in the count of a manager above.
  // The list then stays whole, so that the load counts as hidden and is passed up.
  const auto is_listed = [&](TaskName name) { return std::ranges::binary_search(load.names, name); };
  const bool misleads_above = load.cores < load.names.size() && std::ranges::any_of(report.inherited, is_listed);
  while (!misleads_above && !by_kind.empty() && by_kind.back() == 0) by_kind.pop_back();

  const std::int64_t cores = static_cast<std::int64_t>(std::min<std::uint64_t>(load.cores, UINT32_MAX)) -
                             static_cast<std::int64_t>(counted.cores);
  const bool changed = cores != report.hidden_cores || by_kind != report.hidden_by_kind;
  if (changed) note_change(from);
  report.hidden_cores = cores;
  report.hidden_by_kind = std::move(by_kind);
  report.load_age = 0;
  return changed;
}

void Team::add_load(HierarchyLoad& load) const {
  for (const auto& [rank, order] : queue_) load.add(order->task);
  for (const auto& [agent, report] : reports_) {
    load.cores += static_cast<std::uint64_t>(std::max<std::int64_t>(0, report.workers - report.free_cores()));
    load.by_kind.resize(std::max({load.by_kind.size(), report.given.kinds(), report.hidden_by_kind.size()}));
    for (std::uint32_t kind = 0; kind < load.by_kind.size(); kind++)
      load.by_kind[kind] += static_cast<std::uint32_t>(
          std::max<std::int64_t>(0, count_at(report.by_kind, kind) - report.free_cores(kind)));
  }
}

bool Team::hides_load() const {
  return !doubled_.empty() || std::ranges::any_of(reports_, [](const auto& each) { return each.second.hides_load(); });
}

bool Team::has_idle_core_for(const HierarchyDelegate& order) const {
  const auto is_idle = [&](const auto& each) { return each.second.joined && free_cores(each.second, order) > 0; };
  return has_worker_for(order) && std::ranges::any_of(reports_, is_idle);
}

bool Team::has_waiting() const {
  return !queue_.empty() || std::ranges::any_of(reports_, [](const auto& each) { return has_excess(each.second); });
}

Team::IdleCores Team::idle_cores() const {
  IdleCores idle;
  for (const auto& [agent, report] : reports_) {
    if (!report.joined || report.free_cores() <= 0 || !workforce_.has(agent)) continue;
    const auto cores = static_cast<std::uint32_t>(report.free_cores());
    idle.skills |= workforce_.kind(agent).skills;
    idle.cores += cores;
    idle.speed += workforce_.kind(agent).speed * cores;
  }
  idle.speed /= std::max(1U, idle.cores);
  return idle;
}

bool Team::is_pinned(const HierarchyDelegate& order) const {
  return !rules_.rebalance || (order.binding_plan && follows_plan(order));
}

/// True if a team with these skills may borrow the task. A restricted task is never lent, because that team may have no
/// suitable worker, and an author keeps its task.
bool Team::can_lend(const HierarchyDelegate& order, std::uint32_t skills) {
  const std::uint32_t kind = order.task.kind;
  return (!needs_role(order) || (kind < kKinds && (skills >> kind & 1) != 0)) && !is_restricted(order);
}

std::vector<OrderPtr> Team::take_waiting(const OrderFilter& wanted, std::size_t most) {
  return give_up(queue_.take_last(wanted, most));
}

Workforce::Choice Team::soonest_in(const View& view, const HierarchyDelegate& order,
                                   const std::vector<std::uint32_t>& branches) const {
  const auto arrival = [&](std::uint32_t branch) { return sender_.arrival_time(view.now, order, agent(branch)); };
  return workforce_.soonest(work_of(order), branches, kFarFuture, arrival);
}

Team::Opening Team::opening_for(const View& view, const HierarchyDelegate& order, std::uint32_t idle_beats) const {
  Opening opening;
  std::vector<std::uint32_t> branches;
  for (const auto& [agent, report] : reports_) {
    const std::int64_t cores = free_cores(report, order);
    if (report.idle_beats < idle_beats || cores < details_of(order.task).cores || !report.accepts(order.name)) continue;
    opening.cores += cores;
    branches.push_back(index(agent));
  }
  if (!branches.empty()) opening.worker = soonest_in(view, order, branches).worker;
  return opening;
}

/// Replaces `best` by an idle worker that is about as fast, if the branch of `best` has no free core. The count of
/// cores overrides the estimates, because a branch assigns tasks itself and may have work that the estimates lack.
Workforce::Choice Team::or_idle(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best) const {
  if (best.worker == kNobody || order.kind == OrderKind::by_manager || follows_plan(order)) return best;
  const Report& report = reports_.at(agent(best.branch));
  if ((report.members == 1 && !report.hides_load()) || free_cores(report, order) > 0) return best;

  const AgentId worker = opening_for(view, order, 0).worker;
  if (worker == kNobody) return best;
  const Time arrival = sender_.arrival_time(view.now, order, agent(workforce_.kind(worker).branch));
  const Workforce::Choice idle = workforce_.of(worker, work_of(order), arrival);
  return arrival + idle.takes <= best.done + tolerated_delay(best.takes) && has_room_for(idle, order) ? idle : best;
}

/// True if ending at `done` is about as good as leaving the task where it is. There it needs at least its whole
/// execution time and, if it is late, as long again as it is late.
bool Team::ends_no_later(const View& view, const TaskAssignment& given, Time done) const {
  const Duration left = std::max(std::chrono::abs(given.due - view.now), rules_.latency + given.takes);
  return done - view.now <= left + tolerated_delay(given.takes);
}

/// The tasks assigned to this subordinate, and those that it has borrowed from another, ordered by name.
std::vector<TaskAssignment*> Team::tasks_in(Report& report) {
  std::vector<TaskAssignment*> tasks;
  for (auto& [name, given] : report.given) tasks.push_back(&given);
  for (const TaskName name : report.borrowed) {
    const auto lender = std::ranges::find_if(reports_, [&](auto& each) { return each.second.given.contains(name); });
    if (lender != reports_.end() && !report.given.contains(name)) tasks.push_back(&lender->second.given.at(name));
  }
  std::ranges::sort(tasks, {}, [](const TaskAssignment* given) { return given->order->name; });
  return tasks;
}

/// Asks each branch with waiting tasks for those that are `wanted`, one class at a time. `take_place` is called once
/// for each task that is asked for, and returns false if there is no place for it.
///
/// This manager has no orders for the tasks that a branch has brought from an earlier organisation, so it cannot move
/// them. It asks for all that wait, and they go up to a manager that can.
std::uint32_t Team::reclaim(AgentId claimant, const AssignmentFilter& wanted, const AssignmentFilter& take_place,
                            Epoch epoch, Outbox& out) {
  std::uint32_t total = 0;
  for (auto& [agent, report] : reports_) {
    if (!report.joined || !has_excess(report)) continue;
    if (const auto most = static_cast<std::uint32_t>(report.inherited.size()); most > 0 && report.hides_load())
      out.send(agent, share(HierarchyReclaim{.epoch = epoch, .names = report.inherited, .most = most}));

    std::map<TaskQueue::PlacementClass, std::pair<HierarchyReclaim, std::vector<TaskAssignment*>>> requests;
    for (TaskAssignment* task : tasks_in(report)) {
      const TaskAssignment& given = *task;
      const HierarchyDelegate& order = *given.order;
      const TaskDetails& details = details_of(order.task);
      const bool there = given.is_delivered() && !given.finished && !given.redundant;
      const bool bound = order.kind == OrderKind::by_manager || details.previous != kNoTask;
      const std::int64_t waiting = -free_cores(report, order);
      if (!there || bound || waiting <= 0 || !wanted(given)) continue;
      auto& [request, tasks] = requests[TaskQueue::placement_class(order)];
      request.names.push_back(order.name);
      tasks.push_back(task);
      if (std::int64_t{request.most} * details.cores < waiting && take_place(given)) request.most++;
    }

    for (auto& [what, entry] : requests) {
      auto& [request, tasks] = entry;
      if (request.most == 0) continue;
      for (TaskAssignment* task : tasks) task->claimant = claimant;
      total += request.most;
      request.epoch = epoch;
      out.send(agent, share(std::move(request)));
    }
  }
  return total;
}

void Team::balance(const View& view, Epoch epoch, Outbox& out) {
  speeds_.expire(workforce_, loads_, view.now);

  const Time last_beat = std::exchange(balanced_at_, view.now);
  bool idle = false;
  for (auto& [agent, report] : reports_) {
    if (++report.load_age > kLoadBeatsMax) {
      if (report.hidden_cores != 0) note_change(agent);
      report.hidden_cores = 0;
      report.hidden_by_kind = {};
      report.borrowed = {};
    }
    report.idle_beats = report.joined && has_idle_worker(report) ? report.idle_beats + 1 : 0;
    idle = idle || report.idle_beats >= kIdleBeatsUntilReclaim;
  }

  if (given_ == 0 && queue_.empty()) plans_outdated_ = false;
  if (std::exchange(reclaimed_, false) || !idle) return;  // reclaimed tasks need time to return
  if (std::exchange(plans_outdated_, false)) queue_.drop_plans();

  std::map<TaskQueue::PlacementClass, Opening> openings;
  const auto opening_of = [&](const HierarchyDelegate& order) -> Opening& {
    const auto [entry, first] = openings.try_emplace(TaskQueue::placement_class(order));
    if (first) entry->second = opening_for(view, order, kIdleBeatsUntilReclaim);
    return entry->second;
  };
  const auto gains = [&](const TaskAssignment& given) {
    const HierarchyDelegate& order = *given.order;
    const bool stays = is_pinned(order) || (given.due >= view.now && follows_plan(order));
    if (given.since > last_beat || (stays && !given.plan_outdated)) return false;
    const AgentId worker = opening_of(order).worker;
    if (worker == kNobody) return false;
    const Time arrival = sender_.arrival_time(view.now, order, agent(workforce_.kind(worker).branch));
    return ends_no_later(view, given, arrival + workforce_.time_on(worker, work_of(order)));
  };
  const auto take_place = [&](const TaskAssignment& given) {
    return (opening_of(*given.order).cores -= details_of(given.order->task).cores) >= 0;
  };
  reclaimed_ = reclaim(view.self, gains, take_place, epoch, out) > 0;
}

std::uint32_t Team::forward_reclaim(const HierarchyReclaim& request, std::uint32_t most, Outbox& out) {
  if (most == 0) return 0;
  const auto named = [&](const TaskAssignment& given) {
    return std::ranges::binary_search(request.names, given.order->name);
  };
  std::uint32_t asked = 0;
  return reclaim(
      kNobody, named, [&](const TaskAssignment&) { return asked++ < most; }, request.epoch, out);
}

std::uint32_t Team::reclaim_for(const View& view, AgentId peer, const HierarchySteal& steal, const OrderFilter& wanted,
                                std::uint32_t most, Outbox& out) {
  if (most == 0) return 0;
  const auto gains = [&](const TaskAssignment& given) {
    const HierarchyDelegate& order = *given.order;
    const Duration takes = details_of(order.task).calls ? given.takes : work_time(order.task.flops, steal.idle_speed);
    return wanted(order) && ends_no_later(view, given, sender_.arrival_time(view.now, order, kNobody) + takes);
  };
  std::uint32_t asked = 0;
  return reclaim(
      peer, gains, [&](const TaskAssignment&) { return asked++ < most; }, steal.epoch, out);
}

bool Team::has_returned(AgentId from, TaskName name) const {
  const auto report = reports_.find(from);
  return report != reports_.end() && report->second.returned.contains(name) && report->second.given.contains(name);
}

Team::Returned Team::note_returned(const View& view, AgentId from, TaskName name) {
  const auto report = reports_.find(from);
  if (report == reports_.end()) return {};
  const auto entry = report->second.given.find(name);
  if (entry == report->second.given.end()) return {.handled = held_.contains(name)};  // it has moved already
  const TaskAssignment given = entry->second;
  if (given.claimant == kNobody || given.redundant || doubled_.contains(name)) return {};

  take(view, report->second, entry);
  report->second.returned.insert(name);
  const OrderPtr order = TaskQueue::without_plan(given.order);
  if (given.claimant != view.self) {
    held_.erase(name);
    return {true, order, given.claimant};
  }

  // Choose by free cores, because the estimates could name a branch without an idle worker. The branches for which the
  // task was reclaimed come first; otherwise those that became idle later could take every task.
  for (const std::uint32_t idle_beats : {kIdleBeatsUntilReclaim, 0U}) {
    const AgentId worker = report->second.members > 1 ? opening_for(view, *order, idle_beats).worker : kNobody;
    if (worker == kNobody) continue;
    const AgentId to = agent(workforce_.kind(worker).branch);
    const Time arrival = sender_.arrival_time(view.now, *order, to);
    if (to != from && ends_no_later(view, given, arrival + workforce_.time_on(worker, work_of(*order)))) {
      give(view, to, order, workforce_.of(worker, work_of(*order), arrival));
      return {.handled = true};
    }
  }

  queue_.add(order);
  return {.handled = true};
}

}  // namespace conclave

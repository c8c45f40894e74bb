#include "protocols/hierarchy/team/rebalancer.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "core/assert.hpp"
#include "protocols/hierarchy/team/load.hpp"

namespace conclave {

namespace {

/// A worker that is idle at only one heartbeat may be about to get a task anyway.
constexpr std::uint32_t kIdleBeatsUntilReclaim = 2;

}  // namespace

// The load of the whole team.

Rebalancer::IdleCores Rebalancer::idle_cores() const {
  const Workforce& workforce = estimates_.workforce();
  IdleCores idle;
  for (const auto& [agent, subordinate] : subordinates_.all()) {
    if (!subordinate.history.joined || subordinate.free_cores() <= 0 || !workforce.has(agent)) continue;
    const auto cores = static_cast<std::uint32_t>(subordinate.free_cores());
    idle.skills |= workforce.kind(agent).skills;
    idle.cores += cores;
    idle.speed += workforce.kind(agent).speed * cores;
  }
  idle.speed /= std::max(1U, idle.cores);
  return idle;
}

bool Rebalancer::has_idle_core_for(const HierarchyDelegate& order) const {
  const auto is_idle = [&](const auto& each) {
    return each.second.history.joined && each.second.free_cores_for(order) > 0;
  };
  return estimates_.has_worker_for(order) && std::ranges::any_of(subordinates_.all(), is_idle);
}

bool Rebalancer::has_waiting() const {
  return !tasks_.queue().empty() ||
         std::ranges::any_of(subordinates_.all(), [](const auto& each) { return each.second.has_excess(); });
}

void Rebalancer::add_load(HierarchyLoad& load) const {
  for (const auto& [rank, order] : tasks_.queue()) load.add(order->task);

  for (const auto& [agent, subordinate] : subordinates_.all()) {
    const Subordinate::Branch& branch = subordinate.branch;
    load.cores += static_cast<std::uint64_t>(std::max<std::int64_t>(0, branch.cores - subordinate.free_cores()));
    load.by_kind.resize(
        std::max({load.by_kind.size(), subordinate.record.given.kinds(), branch.hidden_by_kind.size()}));
    for (std::uint32_t kind = 0; kind < load.by_kind.size(); kind++) {
      const std::int64_t needed = count_of_kind(branch.cores_by_kind, kind) - subordinate.free_cores_of_kind(kind);
      load.by_kind[kind] += static_cast<std::uint32_t>(std::max<std::int64_t>(0, needed));
    }
  }
}

bool Rebalancer::hides_load() const {
  return !tasks_.doubled().empty() ||
         std::ranges::any_of(subordinates_.all(), [](const auto& each) { return each.second.hides_load(); });
}

// Moves.

void Rebalancer::note_reorganisation() {
  plans_outdated_ = !tasks_.queue().empty() || tasks_.given() > 0;
}

/// Returns true if ending at `done` is about as good as leaving the task where it is. There it needs at least its whole
/// execution time and, if it is late, as long again as it is late.
bool Rebalancer::ends_no_later(const View& view, const TaskAssignment& given, Time done) const {
  const Duration left = std::max(std::chrono::abs(given.due - view.now), rules_.latency + given.takes);
  return done - view.now <= left + tolerated_delay(given.takes);
}

/// Returns the assignments of this subordinate, and those whose tasks it has borrowed from another, ordered by name.
std::vector<TaskAssignment*> Rebalancer::tasks_in(const Subordinate& subordinate) {
  std::vector<TaskAssignment*> tasks;
  for (const auto& [name, given] : subordinate.record.given)
    tasks.push_back(&subordinates_.assignment(subordinate.agent, name));

  const AgentMap<Subordinate>& all = subordinates_.all();
  for (const TaskName name : subordinate.branch.borrowed) {
    const auto has_task = [&](const auto& each) { return each.second.record.given.contains(name); };
    const auto lender = std::ranges::find_if(all, has_task);
    if (lender != all.end() && !subordinate.record.given.contains(name))
      tasks.push_back(&subordinates_.assignment(lender->first, name));
  }

  std::ranges::sort(tasks, {}, [](const TaskAssignment* given) { return given->order->name; });
  return tasks;
}

/// Asks each branch with waiting tasks for those that are `wanted`, one class at a time. `take_place` is called once
/// for each task that is asked for, and returns false if there is no place for it.
///
/// This manager has no orders for the tasks that a branch has brought from an earlier organisation, so it cannot move
/// them. It asks for all that wait, and they go up to a manager that can.
std::uint32_t Rebalancer::reclaim(AgentId claimant, const AssignmentFilter& wanted, const AssignmentFilter& take_place,
                                  Epoch epoch, Outbox& out) {
  std::uint32_t total = 0;
  for (const auto& [agent, subordinate] : subordinates_.all()) {
    if (!subordinate.history.joined || !subordinate.has_excess()) continue;
    const std::vector<TaskName>& inherited = subordinate.history.inherited;
    if (const auto most = static_cast<std::uint32_t>(inherited.size()); most > 0 && subordinate.hides_load())
      out.send(agent, share(HierarchyReclaim{.epoch = epoch, .names = inherited, .most = most}));

    std::map<TaskQueue::PlacementClass, std::pair<HierarchyReclaim, std::vector<TaskAssignment*>>> requests;
    for (TaskAssignment* task : tasks_in(subordinate)) {
      const TaskAssignment& given = *task;
      const HierarchyDelegate& order = *given.order;
      const TaskDetails& details = details_of(order.task);
      const bool there = given.is_delivered() && !given.finished && !given.redundant;
      const bool bound = order.kind == OrderKind::by_manager || details.previous != kNoTask;
      const std::int64_t waiting = -subordinate.free_cores_for(order);
      if (!there || bound || waiting <= 0 || !wanted(given)) continue;

      auto& [request, tasks] = requests[TaskQueue::placement_class(order)];
      request.names.push_back(order.name);
      tasks.push_back(task);
      if (std::int64_t{request.most} * details.cores < waiting && take_place(given)) request.most++;
    }

    for (auto& [placement, entry] : requests) {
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

void Rebalancer::balance(const View& view, Epoch epoch, Outbox& out) {
  estimates_.expire_corrections(view.now);
  const Time last_beat = std::exchange(balanced_at_, view.now);
  const bool has_idle_worker = subordinates_.count_beat() >= kIdleBeatsUntilReclaim;

  if (tasks_.given() == 0 && tasks_.queue().empty()) plans_outdated_ = false;
  if (std::exchange(reclaimed_, false) || !has_idle_worker) return;
  if (std::exchange(plans_outdated_, false)) tasks_.drop_plans();

  std::map<TaskQueue::PlacementClass, WorkerChoice::Opening> openings;
  const auto opening_of = [&](const HierarchyDelegate& order) -> WorkerChoice::Opening& {
    const auto [entry, first] = openings.try_emplace(TaskQueue::placement_class(order));
    if (first) entry->second = choice_.opening_for(view, order, kIdleBeatsUntilReclaim);
    return entry->second;
  };
  const auto gains = [&](const TaskAssignment& given) {
    const HierarchyDelegate& order = *given.order;
    const bool stays = estimates_.is_pinned(order) || (given.due >= view.now && estimates_.follows_plan(order));
    if (given.since > last_beat || (stays && !given.plan_outdated)) return false;
    const AgentId worker = opening_of(order).worker;
    if (worker == kNobody) return false;
    const Time arrival = tasks_.sender().arrival_time(view.now, order, estimates_.branch_of(worker));
    return ends_no_later(view, given, arrival + estimates_.workforce().time_on(worker, estimates_.work_of(order)));
  };
  const auto take_place = [&](const TaskAssignment& given) {
    return (opening_of(*given.order).cores -= details_of(given.order->task).cores) >= 0;
  };
  reclaimed_ = reclaim(view.self, gains, take_place, epoch, out) > 0;
}

std::uint32_t Rebalancer::forward_reclaim(const HierarchyReclaim& request, std::uint32_t most, Outbox& out) {
  if (most == 0) return 0;
  const auto is_named = [&](const TaskAssignment& given) {
    return std::ranges::binary_search(request.names, given.order->name);
  };
  std::uint32_t offered = 0;
  const auto take_place = [&](const TaskAssignment&) { return offered++ < most; };

  const std::uint32_t asked = reclaim(kNobody, is_named, take_place, request.epoch, out);
  CONCLAVE_ASSERT(asked <= most);
  return asked;
}

std::uint32_t Rebalancer::reclaim_for(const View& view, AgentId peer, const HierarchySteal& steal,
                                      const TeamTasks::OrderFilter& wanted, std::uint32_t most, Outbox& out) {
  CONCLAVE_ASSERT(peer != kNobody);
  if (most == 0) return 0;
  const auto gains = [&](const TaskAssignment& given) {
    const HierarchyDelegate& order = *given.order;
    const Duration takes = details_of(order.task).calls ? given.takes : work_time(order.task.flops, steal.idle_speed);
    return wanted(order) && ends_no_later(view, given, tasks_.sender().arrival_time(view.now, order, kNobody) + takes);
  };
  std::uint32_t offered = 0;
  const auto take_place = [&](const TaskAssignment&) { return offered++ < most; };
  return reclaim(peer, gains, take_place, steal.epoch, out);
}

Rebalancer::Returned Rebalancer::note_returned(const View& view, AgentId from, TaskName name) {
  const Subordinate* subordinate = subordinates_.find(from);
  if (!subordinate) return {};
  const TaskAssignment* open = subordinate->assignment(name);
  if (!open) return {.handled = tasks_.in_charge().contains(name)};  // The task has moved already.
  if (open->claimant == kNobody || open->redundant || tasks_.doubled().contains(name)) return {};

  TaskAssignment ended = tasks_.take(view, from, name, Subordinates::Ending::returned);
  ended.order = TaskQueue::without_plan(ended.order);
  const OrderPtr& order = ended.order;
  if (ended.claimant != view.self) {
    tasks_.give_up({order});
    return {true, order, ended.claimant};
  }

  // Choose by free cores, because the estimates could name a branch without an idle worker. The branches for which the
  // task was reclaimed come first; otherwise those that became idle later could take every task.
  const Workforce& workforce = estimates_.workforce();
  const Workforce::Work work = estimates_.work_of(*order);
  for (const std::uint32_t idle_beats : {kIdleBeatsUntilReclaim, 0U}) {
    const AgentId worker = subordinate->is_team() ? choice_.opening_for(view, *order, idle_beats).worker : kNobody;
    if (worker == kNobody) continue;
    const AgentId to = estimates_.branch_of(worker);
    const Time arrival = tasks_.sender().arrival_time(view.now, *order, to);
    if (to != from && ends_no_later(view, ended, arrival + workforce.time_on(worker, work))) {
      tasks_.give(view, to, order, workforce.of(worker, work, arrival));
      return {.handled = true};
    }
  }

  tasks_.wait_again(ended);
  return {.handled = true};
}

std::vector<OrderPtr> Rebalancer::give_away_half(std::uint32_t skills, const std::function<bool(TaskName)>& may_go,
                                                 const std::function<double(std::uint32_t)>& share_of_kind) {
  std::vector<TaskQueue::Position> lendable;
  std::map<std::uint32_t, double> quota_by_kind;
  for (auto waiting = tasks_.queue().begin(); waiting != tasks_.queue().end(); ++waiting) {
    const HierarchyDelegate& order = *waiting->second;
    if (!can_lend(order, skills) || estimates_.is_pinned(order) || !may_go(order.name)) continue;
    lendable.push_back(waiting);
    quota_by_kind[order.task.kind] += share_of_kind(order.task.kind);
  }

  std::vector<OrderPtr> orders;
  for (const std::size_t half = lendable.size() / 2; orders.size() < half && !lendable.empty(); lendable.pop_back()) {
    if (quota_by_kind[lendable.back()->second->task.kind]-- < 0.5) continue;
    orders.push_back(tasks_.take_from_queue(lendable.back()));
  }
  return tasks_.give_up(std::move(orders));
}

}  // namespace conclave

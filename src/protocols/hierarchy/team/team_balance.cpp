// Tasks that move until they start. A manager assigns a task by estimates, and before a worker is free for it. So the
// task can end up waiting in one branch while a worker of another is idle.
//
//   manager -> report    reclaim   return up to n of these tasks, if they have not started
//   report  -> manager   result    untried
//
// A report passes the request on to its own reports, and only a worker knows for certain what has started. So a move
// never discards work. If the returned task is lost, the report's heartbeat lacks it, and the order is sent again.
//
// A manager counts cores: a branch has an idle worker if it has fewer tasks of a kind than workers for it, and a
// waiting task if it has more. A task stays if the idle worker would end it later, because it is slow or lacks the
// data.

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

namespace {

/// A worker that is idle at only one heartbeat may be about to get a task anyway.
constexpr std::uint32_t kIdleBeatsUntilReclaim = 2;

bool needs_role(const HierarchyDelegate& order) {
  return order.kind == OrderKind::by_role && order.task.kind != kNoSkill;
}

/// A further attempt returns to its author, whatever the plan is.
OrderPtr without_plan(const OrderPtr& order) {
  if (order->only == kNobody || details_of(order->task).previous != kNoTask) return order;
  HierarchyDelegate unplanned = *order;
  unplanned.only = kNobody;
  if (unplanned.position) unplanned.position->follows = kNoTask;
  return share(std::move(unplanned));
}

}  // namespace

std::int64_t Team::free_cores(const Report& report, const HierarchyDelegate& order) {
  const std::int64_t all = std::int64_t{report.workers} - static_cast<std::int64_t>(report.given_cores);
  if (!needs_role(order)) return all;
  const std::uint32_t kind = order.task.kind;
  const std::int64_t own = std::int64_t{count_at(report.by_kind, kind)} - count_at(report.given_by_kind, kind);
  return report.several_roles ? std::min(all, own) : own;
}

bool Team::has_idle_worker(const Report& report) {
  for (std::uint32_t kind = 0; !report.several_roles && kind < report.by_kind.size(); kind++)
    if (count_at(report.given_by_kind, kind) < report.by_kind[kind]) return true;
  return report.given_cores < report.workers;
}

bool Team::has_excess(const Report& report) {
  for (std::uint32_t kind = 0; kind < report.by_kind.size(); kind++)
    if (report.by_kind[kind] > 0 && count_at(report.given_by_kind, kind) > report.by_kind[kind]) return true;
  return report.given_cores > report.workers;
}

bool Team::has_waiting() const {
  return !queue_.empty() || std::ranges::any_of(reports_, [](const auto& each) { return has_excess(each.second); });
}

Team::IdleCores Team::idle_cores() const {
  IdleCores idle;
  for (const auto& [agent, report] : reports_) {
    if (!report.joined || report.given_cores >= report.workers || !workforce_.has(agent)) continue;
    const auto cores = static_cast<std::uint32_t>(report.workers - report.given_cores);
    idle.skills |= workforce_.kind(agent).skills;
    idle.cores += cores;
    idle.speed += workforce_.kind(agent).speed * cores;
  }
  idle.speed /= std::max(1U, idle.cores);
  return idle;
}

/// The other team may have no worker that a restricted task fits, and an author stays with its task.
bool Team::can_lend(const HierarchyDelegate& order, std::uint32_t skills) {
  const std::uint32_t kind = order.task.kind;
  return (!needs_role(order) || (kind < kKinds && (skills >> kind & 1) != 0)) && !details_of(order.task).restricted();
}

std::vector<OrderPtr> Team::take_waiting(const OrderFilter& wanted, std::size_t most) {
  std::vector<OrderPtr> orders;
  for (auto waiting = queue_.end(); waiting != queue_.begin() && orders.size() < most;) {
    if (!wanted(*(--waiting)->second)) continue;
    orders.push_back(waiting->second);
    held_.erase(waiting->second->name);
    waiting = queue_.erase(waiting);
  }
  return orders;
}

Workforce::Choice Team::soonest_in(const View& view, const HierarchyDelegate& order,
                                   const std::vector<std::uint32_t>& branches) const {
  const auto arrival = [&](std::uint32_t branch) { return arrival_time(view, missing_bytes(order, agent(branch))); };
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

/// A task that has not started needs all its time from now on, and one that is late may be as late again.
bool Team::ends_no_later(const View& view, const Given& given, Time done) const {
  constexpr std::int64_t kTolerance = 8;  // as a part of the task's time
  const Duration left = std::max(std::chrono::abs(given.due - view.now), rules_.latency + given.takes);
  return done - view.now <= left + given.takes / kTolerance;
}

/// Asks each branch with waiting tasks for those that are `wanted`, one class at a time. `take_place` is called once
/// for each task that is asked for, and returns false if there is no place for it.
std::uint32_t Team::reclaim(AgentId claimant, const GivenFilter& wanted, const GivenFilter& take_place, Epoch epoch,
                            Outbox& out) {
  std::uint32_t total = 0;
  for (auto& [agent, report] : reports_) {
    if (!report.joined || !has_excess(report)) continue;
    std::map<PlacementClass, HierarchyReclaim> requests;
    for (const auto& [name, given] : report.given) {
      const HierarchyDelegate& order = *given.order;
      const TaskDetails& details = details_of(order.task);
      const bool there = !given.waits && given.transfer == 0 && !given.finished && !given.over;
      const bool bound = order.kind == OrderKind::by_manager || details.previous != kNoTask || doubled_.contains(name);
      const std::int64_t waiting = -free_cores(report, order);
      if (!there || bound || waiting <= 0 || !wanted(given)) continue;
      HierarchyReclaim& request = requests[placement_class(order)];
      request.names.push_back(name);
      if (std::int64_t{request.most} * details.cores < waiting && take_place(given)) request.most++;
    }
    for (auto& [what, request] : requests) {
      if (request.most == 0) continue;
      for (const TaskName name : request.names) report.given.at(name).claimant = claimant;
      total += request.most;
      request.epoch = epoch;
      out.send(agent, share(std::move(request)));
    }
  }
  return total;
}

void Team::drop_outdated_plans() {
  for (auto& [rank, order] : queue_) order = without_plan(order);
  plans_outdated_ = false;
}

void Team::balance(const View& view, Epoch epoch, Outbox& out) {
  const Time last_beat = std::exchange(balanced_at_, view.now);
  bool idle = false;
  for (auto& [agent, report] : reports_) {
    report.idle_beats = report.joined && has_idle_worker(report) ? report.idle_beats + 1 : 0;
    idle = idle || report.idle_beats >= kIdleBeatsUntilReclaim;
  }
  if (given_ == 0 && queue_.empty()) plans_outdated_ = false;
  if (!idle) return;
  if (plans_outdated_) drop_outdated_plans();
  std::map<PlacementClass, Opening> openings;
  const auto opening_of = [&](const HierarchyDelegate& order) -> Opening& {
    const auto [entry, first] = openings.try_emplace(placement_class(order));
    if (first) entry->second = opening_for(view, order, kIdleBeatsUntilReclaim);
    return entry->second;
  };
  const auto gains = [&](const Given& given) {
    const HierarchyDelegate& order = *given.order;
    if (given.at > last_beat || (!given.plan_outdated && given.due >= view.now && follows_plan(order))) return false;
    const AgentId worker = opening_of(order).worker;
    if (worker == kNobody) return false;
    const Time arrival = arrival_time(view, missing_bytes(order, agent(workforce_.kind(worker).branch)));
    return ends_no_later(view, given, arrival + workforce_.time_on(worker, work_of(order)));
  };
  const auto take_place = [&](const Given& given) {
    return (opening_of(*given.order).cores -= details_of(given.order->task).cores) >= 0;
  };
  if (reclaim(view.self, gains, take_place, epoch, out) == 0) return;
  for (auto& [agent, report] : reports_) report.idle_beats = 0;  // the tasks need time to return
}

std::uint32_t Team::forward_reclaim(const HierarchyReclaim& request, std::uint32_t most, Outbox& out) {
  if (most == 0) return 0;
  const auto named = [&](const Given& given) { return std::ranges::binary_search(request.names, given.order->name); };
  std::uint32_t asked = 0;
  return reclaim(
      kNobody, named, [&](const Given&) { return asked++ < most; }, request.epoch, out);
}

std::uint32_t Team::reclaim_for(const View& view, AgentId peer, const HierarchySteal& steal, const OrderFilter& wanted,
                                std::uint32_t most, Outbox& out) {
  if (most == 0) return 0;
  const auto gains = [&](const Given& given) {
    const HierarchyDelegate& order = *given.order;
    const Duration takes = details_of(order.task).calls ? given.takes : work_time(order.task.flops, steal.idle_speed);
    return wanted(order) && ends_no_later(view, given, arrival_time(view, missing_bytes(order, kNobody)) + takes);
  };
  std::uint32_t asked = 0;
  return reclaim(
      peer, gains, [&](const Given&) { return asked++ < most; }, steal.epoch, out);
}

Team::Returned Team::note_returned(const View& view, AgentId from, TaskName name) {
  const auto report = reports_.find(from);
  if (report == reports_.end()) return {};
  const auto entry = report->second.given.find(name);
  if (entry == report->second.given.end()) return {.handled = held_.contains(name)};  // it has moved already
  const Given given = entry->second;
  if (given.claimant == kNobody || given.over || doubled_.contains(name)) return {};
  take(view, report->second, entry);
  const OrderPtr order = without_plan(given.order);
  if (given.claimant != view.self) {
    held_.erase(name);
    return {true, order, given.claimant};
  }
  // The estimates do not show which worker of a branch is idle, so they could choose a branch that has none.
  if (const AgentId worker = report->second.members > 1 ? opening_for(view, *order, 0).worker : kNobody;
      worker != kNobody) {
    const AgentId to = agent(workforce_.kind(worker).branch);
    const Time arrival = arrival_time(view, missing_bytes(*order, to));
    if (to != from && ends_no_later(view, given, arrival + workforce_.time_on(worker, work_of(*order)))) {
      give(view, to, order, workforce_.of(worker, work_of(*order), arrival));
      return {.handled = true};
    }
  }
  wait(order);
  return {.handled = true};
}

}  // namespace conclave

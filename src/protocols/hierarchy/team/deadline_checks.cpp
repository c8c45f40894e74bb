#include "protocols/hierarchy/team/deadline_checks.hpp"

#include <algorithm>

namespace conclave {

namespace {

/// An overdue copy in a team counts as this many, because the team makes further copies itself.
constexpr std::uint32_t kCopiesPerTeam = 4;

/// Returns when the earliest task of still unknown size was assigned, or now if there is none. Such a task can explain
/// any later delay.
Time sizes_known_until(const Team& team, Time now) {
  Time until = now;
  for (const auto& [agent, subordinate] : team.subordinates().all()) {
    for (const auto& [name, given] : subordinate.record.given)
      if (!given.redundant && !DeadlineModel::has_bounded_work(given.order->task)) until = std::min(until, given.since);
    for (const auto& [name, given] : subordinate.record.overdue)
      if (team.tasks().deadlines().is_overdue_with_unknown_size(*given.order)) until = std::min(until, given.since);
  }
  return until;
}

}  // namespace

void note_backlog(Team& team, Time now, AgentId agent, const std::vector<TaskName>& held) {
  const Subordinate* subordinate = team.subordinates().find(agent);
  if (!subordinate) return;
  team.subordinates().note_backlog(now, agent, held);
  team.tasks().note_open_calls(now, *subordinate);
}

std::optional<TaskName> check_silence(Team& team, Time now, AgentId agent, Duration timeout, std::uint32_t levels) {
  const Subordinate* subordinate = team.subordinates().find(agent);
  if (!subordinate) return std::nullopt;
  const DeadlineModel& deadlines = team.tasks().deadlines();
  BranchSilence& silence = team.subordinates().watch_silence(agent);

  bool is_busy = false;
  for (const TaskAssignments* tasks : {&subordinate->record.given.tasks(), &subordinate->record.overdue})
    for (const auto& [name, given] : *tasks) {
      if (!subordinate->history.joined || !given.is_delivered()) continue;
      silence.note_busy(now, name, deadlines.data_allowance(given, subordinate->deadline_branch()));
      is_busy = true;
    }
  if (!is_busy) silence.note_idle(now);
  silence.excuse(std::max(subordinate->history.other_work_seen, deadlines.calls_excuse_until()));

  const DeadlineModel::SilenceLimits limits = deadlines.silence_limits(subordinate->deadline_branch(), levels, timeout);
  const bool keeps = levels > 1 && silence.keeps_tasks(now, limits.keeping_tasks) &&
                     silence.keeps_tasks(sizes_known_until(team, now), limits.keeping_tasks);
  const bool is_silent = keeps || silence.loses_tasks(now, limits.losing_tasks, timeout);
  return is_silent ? std::optional(silence.task()) : std::nullopt;
}

void requeue_overdue(Team& team, const View& view, AgentId agent, Duration timeout) {
  const Subordinate* subordinate = team.subordinates().find(agent);
  if (!subordinate || !subordinate->history.joined) return;

  TeamTasks& tasks = team.tasks();
  const BranchAssignments& assignments = subordinate->record.given;
  for (auto next = assignments.begin(); next != assignments.end();) {
    const auto& [name, given] = *next++;
    const Duration allowed =
        tasks.deadlines().overdue_after(given, subordinate->deadline_branch(), subordinate->work_around(given),
                                        overdue_copies(team, *given.order), timeout);
    if (given.is_delivered() && view.now - given.since + given.resent_for > allowed)
      tasks.wait_again(tasks.take(view, agent, name, Subordinates::Ending::overdue));
  }
}

std::vector<TaskName> recall_offences(Team& team, Time now, AgentId agent, Duration timeout, std::uint32_t levels,
                                      Epoch epoch, Outbox& out) {
  const Subordinate* subordinate = team.subordinates().find(agent);
  if (!subordinate || !subordinate->history.joined || subordinate->record.overdue.empty()) return {};
  const DeadlineModel& deadlines = team.tasks().deadlines();

  const Time until = sizes_known_until(team, now);
  std::vector<TaskName> names;
  for (const auto& [name, late] : subordinate->record.overdue) {
    const Duration work = team.estimates().at_slowest_contractor(late.worker, subordinate->work_around(late));
    const Duration allowed = deadlines.offence_after(late, subordinate->deadline_branch(), work, levels, timeout);
    const Time excused_until =
        std::max({late.since, subordinate->history.other_work_seen, deadlines.calls_excuse_until()});
    if (until - excused_until > allowed && !details_of(late.order->task).calls) names.push_back(name);
  }
  if (names.empty()) return names;

  team.subordinates().drop_overdue(agent, names);
  out.send(agent, share(HierarchyRecall{.epoch = epoch, .names = names}));
  return names;
}

std::size_t overdue_copies(const Team& team, const HierarchyDelegate& order) {
  if (!team.tasks().deadlines().is_overdue_with_unknown_size(order)) return 0;
  std::size_t copies = 0;
  for (const auto& [agent, subordinate] : team.subordinates().all())
    if (subordinate.record.overdue.contains(order.name)) copies += subordinate.is_team() ? kCopiesPerTeam : 1;
  return copies;
}

Duration loan_allowance(const Team& team, const HierarchyDelegate& order, std::uint64_t speed, Duration timeout) {
  return team.tasks().deadlines().loan_allowance(order, speed, team.rules().window, team.subordinates().cores(),
                                                 timeout);
}

bool has_overtaken_transfer(const Team& team, Time now, AgentId worker) {
  if (!team.estimates().workforce().has(worker)) return false;
  const Subordinate& subordinate = team.subordinates().at(team.estimates().branch_of(worker));

  std::uint64_t bytes = 0;
  Time latest{};
  for (const auto& [name, given] : subordinate.record.given) {
    const std::uint64_t input = team.tasks().sender().bytes_with_order(*given.order, kNobody);
    if (input <= kBulkBytes || given.since > subordinate.branch.newest_settled) continue;
    bytes += input;
    latest = std::max(latest, given.since);
  }
  return now - latest < team.tasks().deadlines().transfer_allowance(bytes);
}

}  // namespace conclave

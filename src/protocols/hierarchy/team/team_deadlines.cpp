// Deadlines of delegated tasks. There are two stages, because a late task may only have been underestimated.
//
//   overdue   A subordinate has kept a task for several times the estimate of all its work. The task is queued for
//             another subordinate. The first keeps its copy, and gets no new tasks while such copies fill its workers.
//   offence   It has still not delivered after several times the most work that it can have had. If an estimate has no
//             upper bound, this is decided only after another copy's result has shown the task's size.
//
// If a task of unknown size is overdue, it is probably long. So it gets no more speculative copies, and each overdue
// copy doubles the time allowed for the next.
//
// Neither stage assumes an order in which a subordinate executes its tasks.
//
// Model calls can wait for a provider for any time, and no other result shows for how long. So a task with calls can be
// overdue, but the time in which the team has one counts towards no offence.
//
// A sold task is overdue like any other, but an offence only if even the slowest contractor cannot explain the delay.
//
// DeadlineModel computes the times that are allowed.

#include <algorithm>

#include "protocols/hierarchy/team/branch_silence.hpp"
#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

namespace {

/// An overdue copy in a team counts as this many, because the team makes further copies itself.
constexpr std::uint32_t kCopiesPerTeam = 4;

}  // namespace

/// The estimated work per qualified worker that the subordinate has had since it got this task, and at least the task's
/// own time.
Duration Team::work_around(const Report& report, const TaskAssignment& given) {
  const bool by_role = given.order->kind == OrderKind::by_role && given.order->task.kind != kNoSkill;
  const std::uint32_t able = by_role ? count_at(report.by_kind, given.order->task.kind) : report.workers;
  return std::max(given.takes, report.given.work_since(given) / std::max<std::int64_t>(1, able));
}

/// The time of work that is `expected` at the worker's own speed, if the worker sells it to the slowest contractor. It
/// is never less than `expected`.
Duration Team::at_slowest_contractor(AgentId worker, Duration expected) const {
  if (rules_.slowest_contractor == 0 || !workforce_.has(worker)) return expected;
  const std::uint64_t own_speed = workforce_.kind(worker).speed;
  if (own_speed <= rules_.slowest_contractor) return expected;

  const double slowdown = static_cast<double>(own_speed) / static_cast<double>(rules_.slowest_contractor);
  return Duration(static_cast<std::int64_t>(std::min(static_cast<double>(expected.count()) * slowdown, 1e18)));
}

bool Team::has_overtaken_transfer(Time now, AgentId worker) const {
  if (!workforce_.has(worker)) return false;
  const Report& report = reports_.at(agent(workforce_.kind(worker).branch));
  std::uint64_t bytes = 0;
  Time latest{};
  for (const auto& [name, given] : report.given) {
    const std::uint64_t input = sender_.bytes_with_order(*given.order, kNobody);
    if (input <= kBulkBytes || given.since > report.newest_settled) continue;
    bytes += input;
    latest = std::max(latest, given.since);
  }
  return now - latest < deadlines_.transfer_allowance(bytes);
}

/// The weighted number of the task's overdue copies, or 0 if its size is known or bounded.
std::size_t Team::overdue_copies(const HierarchyDelegate& order) const {
  if (!deadlines_.is_overdue_with_unknown_size(order)) return 0;
  std::size_t copies = 0;
  for (const auto& [agent, report] : reports_)
    if (report.overdue.contains(order.name)) copies += report.members > 1 ? kCopiesPerTeam : 1;
  return copies;
}

std::vector<TaskName> Team::take_overdue(const View& view, AgentId agent, Duration most) {
  std::vector<TaskName> names;
  const auto known = reports_.find(agent);
  if (known == reports_.end() || !known->second.joined) return names;
  Report& report = known->second;

  for (auto given = report.given.begin(); given != report.given.end();) {
    const TaskAssignment& late = given->second;
    const Duration allowed =
        deadlines_.overdue_after(late, report.branch(), work_around(report, late), overdue_copies(*late.order), most);
    if (!late.is_delivered() || view.now - late.since + late.resent_for <= allowed) {
      ++given;
      continue;
    }

    names.push_back(given->first);
    report.missed.insert(given->first);
    report.overdue.emplace(given->first, late);
    deadlines_.note_overdue(late);
    const TaskAssignment taken = late;
    given = take(view, report, given);
    wait_again(taken);
  }
  return names;
}

/// Returns when the earliest task of still unknown size was assigned, or now if there is none. Such a task can explain
/// any later delay.
Time Team::sizes_known_until(const View& view) const {
  Time until = view.now;
  for (const auto& [agent, report] : reports_) {
    for (const auto& [name, given] : report.given)
      if (!given.redundant && !DeadlineModel::has_bounded_work(given.order->task)) until = std::min(until, given.since);
    for (const auto& [name, given] : report.overdue)
      if (deadlines_.is_overdue_with_unknown_size(*given.order)) until = std::min(until, given.since);
  }
  return until;
}

std::vector<TaskName> Team::take_offences(const View& view, AgentId agent, Duration most, std::uint32_t levels,
                                          Epoch epoch, Outbox& out) {
  const auto known = reports_.find(agent);
  if (known == reports_.end() || !known->second.joined || known->second.overdue.empty()) return {};
  Report& report = known->second;

  const Time until = sizes_known_until(view);
  HierarchyRecall recall;
  recall.epoch = epoch;
  for (const auto& [name, late] : report.overdue) {
    const Duration work = at_slowest_contractor(late.worker, work_around(report, late));
    const Duration allowed = deadlines_.offence_after(late, report.branch(), work, levels, most);
    const Time excused_until = std::max({late.since, report.other_work_seen, deadlines_.calls_excuse_until()});
    if (until - excused_until > allowed && !details_of(late.order->task).calls) recall.names.push_back(name);
  }

  std::vector<TaskName> names = recall.names;
  for (const TaskName name : names) {
    report.overdue.erase(name);
    note_change(agent);
    workforce_.unmark(index(agent));
    report.recalled.insert(name);
  }
  if (!names.empty()) out.send(agent, share(std::move(recall)));
  return names;
}

BranchSilence* Team::silence_of(Report& report) const {
  if (checks_silence_ && !report.silence) report.silence = std::make_shared<BranchSilence>();
  return report.silence.get();
}

std::optional<TaskName> Team::check_silence(const View& view, AgentId agent, Duration most, std::uint32_t levels) {
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return std::nullopt;
  checks_silence_ = true;
  Report& report = known->second;
  BranchSilence& silence = *silence_of(report);

  bool busy = false;
  for (const TaskAssignments* tasks : {&report.given.tasks(), &std::as_const(report.overdue)})
    for (const auto& [name, given] : *tasks) {
      if (!report.joined || !given.is_delivered()) continue;
      silence.note_busy(view.now, name, deadlines_.data_allowance(given, report.branch()));
      busy = true;
    }
  if (!busy) silence.note_idle(view.now);
  silence.excuse(std::max(report.other_work_seen, deadlines_.calls_excuse_until()));

  const DeadlineModel::SilenceLimits limits = deadlines_.silence_limits(report.branch(), levels, most);
  const bool keeps = levels > 1 && silence.keeps_tasks(view.now, limits.keeping_tasks) &&
                     silence.keeps_tasks(sizes_known_until(view), limits.keeping_tasks);
  const bool is_silent = keeps || silence.loses_tasks(view.now, limits.losing_tasks, most);
  return is_silent ? std::optional(silence.task()) : std::nullopt;
}

Duration Team::loan_allowance(const HierarchyDelegate& order, std::uint64_t speed, Duration least) const {
  return deadlines_.loan_allowance(order, speed, rules_.window, workers_, least);
}

void Team::note_answer(AgentId agent) {
  const auto known = reports_.find(agent);
  if (known != reports_.end() && known->second.silence) *known->second.silence = {};
}

void Team::note_backlog(const View& view, AgentId agent, const std::vector<TaskName>& held) {
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return;
  Report& report = known->second;
  if (!report.overdue.empty()) {
    workforce_.unmark(index(agent));
    note_change(agent);
  }
  std::erase_if(report.overdue, [&](const auto& each) { return !std::ranges::binary_search(held, each.first); });
  std::erase_if(report.recalled, [&](TaskName name) { return !std::ranges::binary_search(held, name); });

  const auto is_given = [&](TaskName name) { return report.given.contains(name); };
  if (checks_silence_) silence_of(report)->note_heartbeat(view.now, held, std::ranges::any_of(held, is_given));
  const auto other_work = [&](TaskName name) {
    return !report.given.contains(name) && !report.overdue.contains(name) && !report.recalled.contains(name);
  };
  if (std::ranges::any_of(held, other_work)) report.other_work_seen = view.now;

  const auto calls = [](const auto& each) { return details_of(each.second.order->task).calls.has_value(); };
  if (deadlines_.has_seen_calls() &&
      (std::ranges::any_of(report.given, calls) || std::ranges::any_of(report.overdue, calls)))
    deadlines_.note_open_calls(view.now);
}

}  // namespace conclave

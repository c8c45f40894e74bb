#include "protocols/hierarchy/team/speculation.hpp"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <vector>

#include "core/estimate.hpp"
#include "protocols/hierarchy/team/deadline_checks.hpp"

namespace conclave {

namespace {

/// The time that a task is expected to need still, the task, and the subordinate that has it.
using CopyCandidate = std::tuple<Duration, TaskName, AgentId>;

/// A second worker must be expected to save at least 20% of the time that a task has left.
bool saves_enough(const Workforce::Choice& choice, Time now, Duration left) {
  return choice.worker != kNobody && (choice.done - now) * 5 <= left * 4;
}

/// Returns true if the tasks that the worker was given earlier leave too few cores or too little memory for this one.
bool waits_at_worker(const Workforce& workforce, const Subordinate& subordinate, const TaskAssignment& given) {
  std::uint32_t slots = 0;
  std::uint64_t memory = 0;
  for (const auto& [name, other] : subordinate.record.given) {
    const bool is_ahead =
        other.worker == given.worker && std::tie(other.since, other.due) < std::tie(given.since, given.due);
    if (!is_ahead || other.redundant || other.finished) continue;
    slots += other.slots;
    memory += other.memory();
  }
  return slots > 0 && (slots + given.slots > workforce.cores(given.worker) ||
                       memory + given.memory() > workforce.memory(given.worker));
}

/// Returns the assignments that may get a copy. While the team `has_backlog`, waiting tasks have the first claim on
/// idle workers. But pinned tasks cannot move there, so they would wait forever behind a worker that hangs.
std::vector<CopyCandidate> copy_candidates(const Team& team, Time now, bool has_backlog) {
  const WorkerEstimates& estimates = team.estimates();
  const std::optional<Duration>& least_delay = team.rules().speculate_after;
  const Duration longest_task = team.tasks().deadlines().longest_task();
  const auto hangs = [&](const TaskAssignment& given) {
    return (now - given.due - std::chrono::seconds(1)) / 3 > longest_task && given.is_delivered() &&
           estimates.is_pinned(*given.order);
  };

  std::vector<CopyCandidate> candidates;
  for (const auto& [holder, subordinate] : team.subordinates().all())
    for (const auto& [name, given] : subordinate.record.given) {
      if (has_backlog && !hangs(given)) continue;
      const HierarchyDelegate& order = *given.order;
      if (given.redundant || given.finished || team.tasks().doubled().contains(name)) continue;
      if (order.kind == OrderKind::by_manager || overdue_copies(team, order) > 0) continue;
      if (given.due >= now && estimates.follows_plan(order)) continue;  // The task is on schedule.
      if (least_delay && now - given.due < *least_delay) continue;

      // A copy of a task that has not started would move it.
      const bool stays = estimates.is_pinned(order) && !given.plan_outdated;
      if (stays && waits_at_worker(estimates.workforce(), subordinate, given)) continue;
      candidates.emplace_back(given.due < now ? now - given.due : given.due - now, name, holder);
    }
  return candidates;
}

}  // namespace

void start_speculative_copies(Team& team, const View& view, Epoch epoch, Outbox& out) {
  const WorkerEstimates& estimates = team.estimates();
  const Subordinates& subordinates = team.subordinates();
  TeamTasks& tasks = team.tasks();

  const bool has_backlog = !tasks.queue().empty() || tasks.given() >= subordinates.cores();
  std::vector<CopyCandidate> candidates = copy_candidates(team, view.now, has_backlog);
  if (has_backlog && candidates.empty()) return;

  std::sort(candidates.rbegin(), candidates.rend());
  for (const auto& [left, name, holder] : candidates) {
    const TaskAssignment& given = *subordinates.at(holder).assignment(name);
    const OrderPtr order = given.order;
    const Workforce::Choice choice = team.worker_choice().soonest(view, *order, holder, false);
    if (!saves_enough(choice, view.now, left)) continue;

    // A running task is copied only to an idle core.
    const bool is_running = given.due - given.takes <= view.now;
    if (is_running && estimates.loads().tasks(choice.worker) >= estimates.workforce().cores(choice.worker)) continue;

    const Subordinate& second = subordinates.at(agent(choice.branch));
    if (!subordinates.has_room(second, *order) || second.record.given.contains(name)) continue;
    if (second.hides_load() && second.free_cores_for(*order) <= 0) continue;
    tasks.give_copy(view, second.agent, order, choice);
  }
  tasks.send_waiting(view, epoch, out);
}

bool would_end_sooner(Team& team, const View& view, const HierarchyDelegate& order, Duration left) {
  if (!team.estimates().has_worker_for(order)) return false;
  Workforce::Choice choice = team.worker_choice().soonest(view, order, kNobody, false);
  if (choice.worker == kNobody) return false;

  // The tasks that the branch has from an earlier manager are not booked, but come first. Their sizes are unknown here,
  // so each counts like this one.
  const Subordinate& subordinate = team.subordinates().at(agent(choice.branch));
  const auto is_unbooked = [&](TaskName name) { return !subordinate.record.given.contains(name); };
  const auto unbooked = static_cast<std::uint64_t>(std::ranges::count_if(subordinate.history.inherited, is_unbooked));
  choice.done += std::min(left, repeated(choice.takes, unbooked / std::max(1U, subordinate.branch.cores)));
  return saves_enough(choice, view.now, left);
}

}  // namespace conclave

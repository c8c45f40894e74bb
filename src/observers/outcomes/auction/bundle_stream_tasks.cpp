#include "observers/outcomes/auction/bundle_stream_tasks.hpp"

#include <algorithm>

namespace conclave {

bool BundleStreamTasks::observe(const Event& event) {
  if (!members_.contains(event.agent)) return false;
  offers_.observe(event);
  return event.kind == EventKind::emitted && log_.observe(event);
}

BundleStreamTasks::Totals BundleStreamTasks::totals(Time end) const {
  Totals totals;
  each(end, [&](const RunCause&, const WorkUnit& unit) { totals.tasks += unit.count; });

  for (const auto& [first, group] : log_.groups())
    for (const auto& [number, task] : group.tasks) {
      if (task.wins.empty()) continue;
      const std::size_t twice = rival_wins(task, group, roster_, faults_).size();
      totals.taken++;
      totals.twice += twice;
      totals.reallocated += task.wins.size() - twice - 1;
      totals.repeated_executions += std::max(1U, task.executions) - 1;
      totals.done += task.done != kNever;
      totals.value += task.done != kNever ? task.done_worth : task.wins.back().worth;
      totals.done_value += task.done_worth;
    }
  return totals;
}

void BundleStreamTasks::each(Time end, const Visit& visit) const {
  for (const auto& [first, group] : log_.groups()) {
    const BundleNumbering& numbering = group.numbering;
    const auto position = static_cast<std::uint64_t>(&roster_.group_of(first) - roster_.groups().data());
    ServedRequests served;
    for (const auto& [number, task] : group.tasks) {
      WorkUnit unit{.number = number, .part = position, .offered = group.begun, .started = task.begun};
      if (number > numbering.initial) {
        const AgentId origin = group.agents[numbering.rank(number)];
        if (!offers_.has(origin, numbering.request(number))) continue;  // a Byzantine agent has made it up
        served.add(origin, numbering.request(number));
        unit.offered = offers_.offered(origin, numbering.request(number));
      }
      const RunCause cause = cause_of(task, end, unit);
      visit(cause, unit);
    }

    for (std::uint32_t rank = 0; rank < group.agents.count; rank++)
      offers_.each_unserved(group.agents[rank], served, 1, end, [&](WorkUnit unit) {
        unit.number = numbering.task(rank, unit.number);
        unit.part = position;
        visit({lost_by_owner(unit, faults_, end) ? "reached an agent while it was down" : "", RunCause::symptom}, unit);
      });
  }
}

/// Also sets the end and the worker of the unit.
RunCause BundleStreamTasks::cause_of(const BundleStreamLog::Task& task, Time end, WorkUnit& unit) const {
  if (task.done != kNever) {
    unit.peer = task.done_by;
    unit.end(task.done, true);
    return {};
  }

  if (task.refused != kNever) {
    unit.end(task.refused, false);
    return {"arrived while 10,000 others were unfinished", RunCause::symptom};
  }

  if (!task.wins.empty() && task.wins.back().left == kNever) {
    unit.peer = task.wins.back().won.agent;
    if (!faults_.down(unit.peer, end)) return {};
    return {"stayed with an agent that is down; see `reallocate` and `silence`", RunCause::symptom};
  }

  const auto is_running = [&](const EventPlace& wanted) { return !faults_.down(wanted.agent, end); };
  if (std::ranges::any_of(task.wanted, is_running))
    return {"still waited for an agent", RunCause::symptom, {"capacity", "quorum"}};
  return {"had no running agent with a bid", RunCause::symptom, {"value", "costs"}};
}

}  // namespace conclave

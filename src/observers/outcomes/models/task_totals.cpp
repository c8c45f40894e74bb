#include "observers/outcomes/models/task_totals.hpp"

#include <fmt/format.h>

#include <set>

#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"
#include "observers/outcomes/values.hpp"

namespace conclave {

ModelTaskTotals::ModelTaskTotals(const TaskLog& tasks) : begun(tasks.rows().size()) {
  std::vector<Duration> latencies;
  std::vector<std::uint64_t> costs;
  tasks.rows().each([&](std::uint64_t, const TaskLog::Row& row) {
    cost.add(row.cost);
    if (row.ended == kNever) return;
    ended_cost.add(row.cost);
    costs.push_back(row.cost.picos);
    if (row.completed != 0) latencies.push_back(row.ended - row.offered);
  });

  completed = latencies.size();
  failed = costs.size() - completed;
  latency = DurationSummary(std::move(latencies));

  if (costs.empty()) return;
  for (const auto& [percent, figure] :
       {std::pair{0U, &cost_min}, std::pair{50U, &cost_p50}, std::pair{90U, &cost_p90}, std::pair{95U, &cost_p95},
        std::pair{99U, &cost_p99}, std::pair{100U, &cost_max}})
    *figure = {percentile(costs, percent)};
}

OrderedJson ModelTaskTotals::value(const TotalCost& all, bool priced) const {
  const std::uint64_t ended = completed + failed;
  const auto figure = [&](double amount) { return priced && ended > 0 ? OrderedJson(amount) : OrderedJson(); };
  return {{"begun", begun},
          {"completed", completed},
          {"failed", failed},
          {"open", begun - ended},
          {"latency_ns", latency.value()},
          {"cost",
           {{"count", ended},
            {"min", figure(cost_min.value())},
            {"mean", figure(ended_cost.value() / static_cast<double>(std::max<std::uint64_t>(ended, 1)))},
            {"p50", figure(cost_p50.value())},
            {"p90", figure(cost_p90.value())},
            {"p95", figure(cost_p95.value())},
            {"p99", figure(cost_p99.value())},
            {"max", figure(cost_max.value())}}},
          {"unattributed_cost", priced ? OrderedJson(all.without(cost).value()) : OrderedJson()}};
}

std::vector<Advisory> model_task_notes(const TaskLog& tasks, const TotalCost& all, bool priced) {
  Advisories found;
  if (tasks.rows().size() > 0 && tasks.unattributed() > 0) {
    const double cost = all.without(ModelTaskTotals(tasks).cost).value();
    found.note("unattributed_calls",
               fmt::format("the cost per task leaves out {}{} outside any task; in Python, a task follows its "
                           "coroutine or thread, ask(), remote calls and streams, and other code must name it",
                           counted(tasks.unattributed(), "conversation"),
                           priced ? fmt::format(" with a cost of {}", cost_text(cost)) : ""),
               {{"count", tasks.unattributed()}});
  }

  if (tasks.late() > 0)
    found.note("late_calls",
               fmt::format("the cost per task includes {} that other agents began after the end of the task; a worker "
                           "that takes jobs from a queue keeps the task that started it, unless it names another",
                           counted(tasks.late(), "conversation")),
               {{"count", tasks.late()}});
  return found.notes;
}

RunCauses model_task_causes(const ConversationWork& work, Time end) {
  const TaskLog& tasks = work.tasks();
  std::set<std::uint64_t> calling;
  work.tracker().each_conversation([&](const TrackedConversation& open) {
    if (const std::optional<std::uint64_t> task = tasks.task_of(open)) calling.insert(*task);
  });

  std::uint64_t all = 0, idle = 0;
  tasks.rows().each([&](std::uint64_t number, const TaskLog::Row& row) {
    const AgentId owner = agent(row.owner);
    if (!tasks.in_ledger(owner)) return;
    all++;
    if (row.ended != kNever || tasks.is_client(owner) || calling.contains(number)) return;
    idle += !work.timeline().down(owner, end) && !work.timeline().lost_state(owner, {row.offered, kNever});
  });

  constexpr std::size_t kReasonLengthMax = 80;
  RunCauses found;
  for (const auto& [reason, count] : tasks.own_reasons())
    found.push_back({fmt::format(
        "{} of {} {}", count, counted(all, "task was abandoned by its agent", "tasks were abandoned by their agents"),
        reason.empty() ? "for other reasons"
                       : fmt::format("with the reason `{}`", cut_off(reason, kReasonLengthMax)))});
  if (idle > 0)
    found.push_back({fmt::format("{} of {} had no conversation at the end, and were neither accepted nor abandoned",
                                 idle, counted(all, "task")),
                     RunCause::reason,
                     {"stop_at"}});
  return found;
}

}  // namespace conclave

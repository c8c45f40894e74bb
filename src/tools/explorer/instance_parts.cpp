#include "tools/explorer/instance_parts.hpp"

#include <algorithm>
#include <utility>

#include "tools/explorer/generation/single_deviations.hpp"

namespace conclave {

namespace {

Execution without_agents(Execution execution, AgentSet agents) {
  const auto is_removed = [agents](const auto& each) { return (agents & only(each.agent)) != 0; };
  std::erase_if(execution.injection_points,
                [agents](const InjectionPoint& point) { return (agents & only(point.from)) != 0; });
  std::erase_if(execution.crash_points, is_removed);
  std::erase_if(execution.states.steps, is_removed);
  std::erase_if(execution.timers, is_removed);
  return execution;
}

}  // namespace

Execution part_of(Execution execution, const Adversary& target) {
  if (target.foreign == 0) return execution;
  Execution part = without_agents(execution, target.foreign);
  return part.injection_points.empty() || part.states.steps.empty() ? std::move(execution) : std::move(part);
}

std::optional<std::size_t> instance_of(AgentId id, std::span<const Adversary> targets) {
  const auto holds = [id](const Adversary& target) { return (target.foreign & only(id)) == 0; };
  if (id == kNobody || std::ranges::count_if(targets, holds) != 1) return std::nullopt;
  return static_cast<std::size_t>(std::ranges::find_if(targets, holds) - targets.begin());
}

std::vector<Deviation> singles_in_turn(const Execution& execution, const Roster& roster,
                                       std::span<const Adversary> targets, Duration hop) {
  std::vector<std::vector<Deviation>> lists;
  AgentSet listed = 0;  // an agent that is foreign to no target, such as a shared client, belongs to the first
  std::size_t longest = 0;
  for (const Adversary& target : targets) {
    const Execution part = without_agents(execution, target.foreign | listed);
    std::vector<Deviation>& own = lists.emplace_back();
    for (const Deviation& deviation : single_deviations(part, roster, target, hop)) {
      if (deviation.act == Deviation::Act::skew && lists.size() > 1) continue;  // they are the same for each target
      own.push_back(deviation);
    }
    listed |= ~target.foreign;
    longest = std::max(longest, own.size());
  }

  std::vector<Deviation> all;
  for (std::size_t turn = 0; turn < longest; turn++)
    for (const std::vector<Deviation>& list : lists)
      if (turn < list.size()) all.push_back(list[turn]);
  return all;
}

}  // namespace conclave

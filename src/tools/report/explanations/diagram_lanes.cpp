#include "tools/report/explanations/diagram_lanes.hpp"

#include <fmt/format.h>

#include <map>
#include <set>
#include <tuple>

namespace conclave {

namespace {

constexpr std::size_t kSingleLanesMax = 20;

}  // namespace

std::vector<DiagramLane> diagram_lanes(const CausalTrace& trace, const Explanation& story) {
  const CausalRows& rows = trace.rows();
  const Roster& roster = trace.roster();
  std::set<std::uint32_t> single(story.agents.begin(), story.agents.end());
  for (const ExplanationStep& step : story.steps) single.insert(rows[step.row].agent);

  std::map<std::uint32_t, std::set<std::uint32_t>> sides;  // by agent: the colours of its arrows
  for (const std::uint32_t one : single) sides[one];
  for (const std::size_t row : story.decisions) sides[rows[row].agent];
  for (const ExplanationArrow& arrow : story.arrows)
    for (const std::uint32_t end : {rows[arrow.row].agent, rows[arrow.row].peer}) sides[end].insert(arrow.side);

  std::vector<DiagramLane> lanes;
  std::map<std::tuple<std::string, FaultClass, std::set<std::uint32_t>>, std::size_t> shared;  // positions in `lanes`
  for (const auto& [one, colours] : sides) {
    std::size_t lane = lanes.size();
    if (sides.size() > kSingleLanesMax && !single.contains(one))
      lane = shared.try_emplace({roster.group_of(agent(one)).name, roster.fault_class(agent(one)), colours}, lane)
                 .first->second;
    if (lane == lanes.size()) lanes.emplace_back();
    lanes[lane].agents.push_back(one);
  }

  for (DiagramLane& lane : lanes) {
    const AgentId first = agent(lane.agents.front());
    lane.label = lane.agents.size() == 1 ? roster.name(first)
                                         : fmt::format("{} × {}", lane.agents.size(), roster.group_of(first).name);
  }
  return lanes;
}

}  // namespace conclave

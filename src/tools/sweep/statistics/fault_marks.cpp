#include "tools/sweep/statistics/fault_marks.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "simulator/run/causes/fault_list.hpp"

namespace conclave {

namespace {

nlohmann::ordered_json fault_marks_of(const Scenario& scenario) {
  auto marks = nlohmann::ordered_json::array();
  for (const ListedFault& fault : list_faults(scenario.resolved)) {
    const auto [from, until] = fault.window;
    if (from == kStartOfRun && until == kNever && !fault.selective) continue;
    nlohmann::ordered_json mark{{"name", fault.name.empty() ? "outage" : fault.name}};
    if (!fault.selective) mark["from_s"] = seconds(from);
    if (!fault.selective && until != kNever) mark["until_s"] = seconds(until);
    marks.push_back(std::move(mark));
  }
  return marks;
}

}  // namespace

std::string with_fault_marks(const Campaign& campaign) {
  constexpr std::size_t kMarkedPointsMax = 1000;
  const Sweep& sweep = campaign.sweep;
  if (std::ranges::count(sweep.metrics, MetricShape::steps, &MetricSpec::shape) == 0) return sweep.presentation;

  auto presentation = parse_json<nlohmann::ordered_json>(sweep.presentation);
  for (std::size_t point = 0; point < std::min(sweep.points.size(), kMarkedPointsMax); point++)
    if (const Loaded loaded = campaign.load(point, 0); loaded.scenario)
      presentation["faults"][sweep.points[point].key()] = fault_marks_of(*loaded.scenario);
  return json_line(presentation);
}

}  // namespace conclave

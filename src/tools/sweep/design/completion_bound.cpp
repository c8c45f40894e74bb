#include "tools/sweep/design/completion_bound.hpp"

#include <algorithm>

#include "simulator/scenario/expectations/expect.hpp"
#include "tools/sweep/design/metric_spec.hpp"

namespace conclave {

bool is_completed_share(const MetricSpec& metric) {
  std::vector<std::string> paths = metric.paths();
  std::ranges::sort(paths);
  if (paths.size() == 1) return paths.front().ends_with(".completed_share");
  return paths.size() == 2 && paths.front().ends_with(".completed") && paths.back().ends_with(".offered");
}

bool expects_completed_share(const Scenario& scenario) {
  const Expect expect = expect_in(scenario.resolved).value_or(Expect());
  return std::ranges::any_of(expect.values, [](const ExpectedValue& value) {
    const bool is_share = value.path.ends_with(value.share_of.empty() ? ".completed_share" : ".completed");
    return is_share && value.range && value.range->low >= 0;
  });
}

}  // namespace conclave

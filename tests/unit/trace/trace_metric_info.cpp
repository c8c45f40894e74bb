// Every number that all runs report has a meaning that `conclave explain` can tell, and nothing else has.

#include <doctest/doctest.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "trace/metric_info.hpp"
#include "trace/metrics.hpp"
#include "trace/result_path.hpp"

namespace conclave {

TEST_CASE("every metric of a run is explained") {
  const nlohmann::json results{{"metrics", Metrics().value()}, {"sim_time_s", 0.5}};
  std::vector<std::string> explained;
  for (const MetricInfo& metric : all_metrics()) explained.push_back(metric.path);
  std::sort(explained.begin(), explained.end());
  CHECK(explained == number_paths(results));
}

}  // namespace conclave

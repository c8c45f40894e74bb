// A metric such as `waits: work_timing.requests.waits.mean_ns` stands for one metric for each part of that latency:
// `waits.travel`, `waits.link` and so on. A figure draws them together as stacked bars.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

struct MetricSpec;

/// Returns the keys below a path that names all parts of a latency. The list is empty for any other path.
std::vector<std::string> latency_part_keys(std::string_view path);

struct LatencyPart {
  std::string whole;  ///< The name under which the sweep file lists the parts.
  std::string label;  ///< The latency in words, such as "mean latency of requests".
  std::string part;
};

/// Says which part of which latency a metric is. Returns nothing unless `all` has the other parts too.
std::optional<LatencyPart> latency_part_of(const MetricSpec& metric, const std::vector<MetricSpec>& all);

}  // namespace conclave

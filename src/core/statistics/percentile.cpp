#include "core/statistics/percentile.hpp"

#include <nlohmann/json.hpp>

namespace conclave {

DurationSummary::DurationSummary(std::vector<Duration> values) : count(values.size()) {
  if (values.empty()) return;

  __extension__ __int128 sum = 0;
  min = max = values.front();
  for (const Duration each : values) {
    sum += each.count();
    min = std::min(min, each);
    max = std::max(max, each);
  }
  mean = Duration(static_cast<std::int64_t>(sum / static_cast<std::int64_t>(count)));

  p50 = percentile(values, 50);
  p90 = percentile(values, 90);
  p95 = percentile(values, 95);
  p99 = percentile(values, 99);
}

nlohmann::ordered_json DurationSummary::value() const {
  using Json = nlohmann::ordered_json;
  const auto known = [this](Duration figure) { return count > 0 ? Json(figure.count()) : Json(); };
  return {{"count", count},    {"min", known(min)}, {"mean", known(mean)}, {"p50", known(p50)},
          {"p90", known(p90)}, {"p95", known(p95)}, {"p99", known(p99)},   {"max", known(max)}};
}

}  // namespace conclave

#include "core/statistics/percentile.hpp"

#include <nlohmann/json.hpp>
#include <utility>

#include "core/statistics/sample_histogram.hpp"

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

  if (!HistogramRecording::is_active()) return;
  HistogramBuilder builder;
  for (const Duration each : values) builder.add(each.count());
  histogram = histogram_text(std::move(builder).finish());
}

nlohmann::ordered_json DurationSummary::value() const {
  using Json = nlohmann::ordered_json;
  const auto known = [this](Duration figure) { return count > 0 ? Json(figure.count()) : Json(); };
  Json figures{{"count", count},    {"min", known(min)}, {"mean", known(mean)}, {"p50", known(p50)},
               {"p90", known(p90)}, {"p95", known(p95)}, {"p99", known(p99)},   {"max", known(max)}};
  return with_histogram(std::move(figures), histogram);
}

nlohmann::ordered_json with_histogram(nlohmann::ordered_json summary, const std::string& histogram) {
  if (!histogram.empty()) summary[std::string(kHistogramKey)] = histogram;
  return summary;
}

}  // namespace conclave

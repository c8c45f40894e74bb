#include "simulator/run/results/work/unknown_latencies.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "core/results/metric_catalogue.hpp"
#include "core/results/placeholders.hpp"
#include "core/statistics/percentile.hpp"
#include "simulator/run/waits/wait_demand.hpp"

namespace conclave {

namespace {

std::vector<std::string> kinds_with_placeholders(std::string_view name, const Outcome& outcome, const RunEnd& end) {
  // Only an outcome with a cost can have placeholders. The values of the others can be too large to build here.
  const std::span<const OutcomeKeys> declared = declared_outcomes();
  const auto keys = std::ranges::find(declared, name, &OutcomeKeys::outcome);
  if (keys == declared.end() || keys->cost.empty()) return {};

  const nlohmann::ordered_json value = outcome.value(end);
  const auto placeholders = value.find(std::string(kPlaceholdersKey));
  if (placeholders == value.end() || *placeholders == 0) return {};

  std::vector<std::string> kinds = keys->work;
  kinds.insert(kinds.end(), keys->auxiliary_work.begin(), keys->auxiliary_work.end());
  return kinds;
}

/// `timing` is `performance`, or one kind's entry of `work_timing` or `over_time`.
void clear_latencies_of(nlohmann::ordered_json& timing) {
  for (const char* key : {"latency_ns", "wait_ns", "service_ns"})
    if (timing.contains(key)) timing[key] = DurationSummary().value();
  if (timing.contains("latency_histogram")) timing["latency_histogram"].clear();
  if (const std::string waits(kWaitsKey); timing.contains(waits)) timing[waits] = nullptr;

  if (!timing.contains("steps")) return;
  for (nlohmann::ordered_json& step : timing["steps"]) {
    step["latency_ns"] = nullptr;
    step["latency_max_ns"] = nullptr;
  }
}

}  // namespace

void clear_unknown_latencies(std::string_view name, const Outcome& outcome, const RunEnd& end, Measurements& figures) {
  for (const std::string& kind : kinds_with_placeholders(name, outcome, end)) {
    std::vector<nlohmann::ordered_json*> by_kind{&figures.work_timing, &figures.over_time};
    for (InstanceResult& instance : figures.instances) by_kind.push_back(&instance.value.at("work_timing"));
    for (nlohmann::ordered_json* timings : by_kind)
      if (timings->contains(kind)) clear_latencies_of(timings->at(kind));

    if (figures.performance.is_object() && figures.performance.at("kind") == kind)
      clear_latencies_of(figures.performance);
  }
}

}  // namespace conclave

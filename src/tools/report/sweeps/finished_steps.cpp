#include "tools/report/sweeps/finished_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

#include "tools/sweep/storage/series_names.hpp"

namespace conclave {

namespace {

std::size_t stored_step_count(const RunRecord& run, const std::string& name) {
  const std::string prefix = name + '[';
  return static_cast<std::size_t>(
      std::ranges::count_if(run.metrics, [&](const Metric& each) { return each.name.starts_with(prefix); }));
}

std::optional<Metric> stored_step(const RunRecord& run, const std::string& name, std::size_t step) {
  const auto found = std::ranges::find(run.metrics, fmt::format("{}[{}]", name, step), &Metric::name);
  return found == run.metrics.end() ? std::nullopt : std::optional(*found);
}

}  // namespace

FinishedSteps::FinishedSteps(const nlohmann::ordered_json& metrics) {
  for (const nlohmann::ordered_json& time : metrics) {
    const std::string path = time.value("path", "");
    if (!path.ends_with(kStepTimesPath)) continue;
    const std::string steps = path.substr(0, path.rfind('.') + 1);
    series_.push_back({time.value("name", ""), {}});
    for (const nlohmann::ordered_json& metric : metrics)
      if (const std::string other = metric.value("path", "");
          other.starts_with(steps) && (other.ends_with("_per_s") || other.ends_with(".open")))
        series_.back().rates.push_back(metric.value("name", ""));
  }
}

std::vector<std::string> FinishedSteps::times() const {
  std::vector<std::string> names(series_.size());
  std::ranges::transform(series_, names.begin(), &Series::time);
  return names;
}

void FinishedSteps::measure(const RunRecord& run) {
  for (Series& series : series_)
    series.steps_max[run.point] = std::max(series.steps_max[run.point], stored_step_count(run, series.time));
}

void FinishedSteps::extend(RunRecord& run) const {
  for (const Series& series : series_) {
    const auto marker = std::ranges::find(run.metrics, series.time + std::string(kFinishedBySuffix), &Metric::name);
    if (marker == run.metrics.end()) continue;
    const double end = marker->value;
    run.metrics.erase(marker);

    const std::size_t steps = stored_step_count(run, series.time);
    const std::optional<Metric> last = stored_step(run, series.time, steps - 1);
    if (!last) continue;

    // A sweep that is still running can have stored this run after measure() has read the others.
    const std::size_t wanted =
        std::max(steps, series.steps_max.contains(run.point) ? series.steps_max.at(run.point) : 0);
    for (const std::string& rate : series.rates)
      if (const std::optional<Metric> first = stored_step(run, rate, 0))
        for (std::size_t i = stored_step_count(run, rate); i < wanted; i++)
          run.metrics.push_back({fmt::format("{}[{}]", rate, i), first->unit, 0});
    for (std::size_t i = steps; i <= wanted; i++)
      run.metrics.push_back({fmt::format("{}[{}]", series.time, i), last->unit,
                             end + static_cast<double>(i - steps) * (end - last->value)});
  }
}

}  // namespace conclave

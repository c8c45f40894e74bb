#include "tools/sweep/statistics/point_statistics.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "tools/sweep/design/paths.hpp"
#include "tools/sweep/statistics/relative_change.hpp"
#include "tools/sweep/storage/series_names.hpp"

namespace conclave {

namespace {

MetricSamples entry_samples(MetricSamples list, const std::string& name) {
  list.label += name.substr(list.name.size());
  list.entry_of = std::exchange(list.name, name);
  return list;
}

std::vector<double> values_of_runs(const std::vector<RunValue>& runs) {
  std::vector<double> values(runs.size());
  std::ranges::transform(runs, values.begin(), &RunValue::value);
  return values;
}

}  // namespace

std::string_view name_of(SeedSummary summary) {
  constexpr std::array<std::string_view, 4> kNames{"mean", "median", "pooled", "mean_of_percentiles"};
  return kNames.at(static_cast<std::size_t>(summary));
}

std::optional<double> MetricSamples::whole() const {
  if (unit == "%") return 100;
  return share || (unit == "1" && name.ends_with("_share")) ? std::optional(1.0) : std::nullopt;
}

void MetricSamples::add(std::size_t point, std::uint64_t seed, double value, PercentileSample sample) {
  samples_[point].emplace_back(seed, RunValue{value, std::move(sample)});
  pooled_.erase(point);
}

std::vector<RunValue> MetricSamples::runs_of(std::size_t point) const {
  std::vector<RunValue> runs;
  if (const auto own = samples_.find(point); own != samples_.end())
    for (const auto& [seed, run] : own->second) runs.push_back(run);
  return runs;
}

std::pair<std::vector<RunValue>, std::vector<RunValue>> MetricSamples::paired_runs(std::size_t point,
                                                                                   std::size_t baseline) const {
  std::pair<std::vector<RunValue>, std::vector<RunValue>> pairs;
  if (!samples_.contains(point) || !samples_.contains(baseline)) return pairs;

  const std::map<std::uint64_t, RunValue> others(samples_.at(baseline).begin(), samples_.at(baseline).end());
  for (const auto& [seed, run] : samples_.at(point)) {
    const auto other = others.find(seed);
    if (other == others.end()) continue;
    pairs.first.push_back(run);
    pairs.second.push_back(other->second);
  }
  return pairs;
}

SeedSummary MetricSamples::summary_at(std::size_t point) const {
  if (median) return SeedSummary::median;
  if (can_pool(runs_of(point))) return SeedSummary::pooled;
  return takes_percentile ? SeedSummary::mean_of_percentiles : SeedSummary::mean;
}

SeedSummary MetricSamples::summary() const {
  for (const auto& [point, samples] : samples_)
    if (const SeedSummary own = summary_at(point); own != SeedSummary::pooled) return own;
  return samples_.empty() ? summary_at(0) : SeedSummary::pooled;
}

PointEstimate MetricSamples::at(std::size_t point) const {
  if (const auto known = pooled_.find(point); known != pooled_.end()) return known->second;
  const std::vector<RunValue> runs = runs_of(point);
  if (median) return median_estimate(values_of_runs(runs));
  if (can_pool(runs)) return pooled_[point] = pooled_estimate(runs);

  const std::vector<double> values = values_of_runs(runs);
  const std::optional<double> all = whole();
  if (!all) return mean_estimate(values);
  return binary ? share_estimate(values, *all) : bounded_mean_estimate(values, *all);
}

bool MetricSamples::varies_at(std::size_t point) const {
  const std::vector<double> values = values_of_runs(runs_of(point));
  return !values.empty() && std::ranges::min(values) != std::ranges::max(values);
}

PointEstimate MetricSamples::change(std::size_t point, std::size_t baseline) const {
  const auto [runs, others] = paired_runs(point, baseline);
  if (runs.empty()) return {};
  const PointEstimate base = at(baseline);
  const auto [low, high] = base.interval.value_or(ConfidenceInterval{base.mean, base.mean});
  if (base.values > 0 && low <= 0 && high >= 0) return change_without_baseline();

  if (median) return median_change(values_of_runs(runs), values_of_runs(others));
  if (can_pool(runs) && can_pool(others)) return pooled_change(runs, others);
  if (binary) return share_change(values_of_runs(runs), values_of_runs(others));
  return mean_change(values_of_runs(runs), values_of_runs(others));
}

PointEstimate MetricSamples::difference(std::size_t point, std::size_t baseline) const {
  const auto [runs, others] = paired_runs(point, baseline);
  if (runs.empty()) return {};
  if (!median && can_pool(runs) && can_pool(others)) return pooled_difference(runs, others);

  std::vector<double> differences = values_of_runs(runs);
  for (std::size_t i = 0; i < differences.size(); i++) differences[i] -= others[i].value;
  const double all = whole().value_or(0);

  if (median) return median_estimate(std::move(differences));
  if (binary && all > 0) return share_difference_estimate(differences, all);

  PointEstimate estimate = mean_estimate(differences);
  const bool of_shares = std::ranges::all_of(differences, [all](double each) { return std::abs(each) <= all; });
  if (!of_shares || !estimate.interval || (estimate.interval->low >= -all && estimate.interval->high <= all))
    return estimate;
  estimate.half_width.reset();
  estimate.interval = {std::max(estimate.interval->low, -all), std::min(estimate.interval->high, all)};
  return estimate;
}

std::pair<std::string, double> MetricSamples::display_unit() const {
  using Scale = std::vector<std::pair<std::string, double>>;
  constexpr double kHoursFromNs = 1e13;  // as in rounded()
  if (share) return {"%", 0.01};
  if (converted) return {unit, 1};

  std::vector<double> means;
  for (const auto& [point, samples] : samples_) {
    double sum = 0;
    for (const auto& [seed, run] : samples) sum += run.value;
    if (sum != 0) means.push_back(std::abs(sum) / static_cast<double>(samples.size()));
  }
  std::ranges::sort(means);
  const double typical = means.empty() ? 0 : means[means.size() / 2];

  for (const Scale& scale : {Scale{{"ns", 1}, {"µs", 1e3}, {"ms", 1e6}, {"s", 1e9}, {"h", 3600e9}},
                             Scale{{"B", 1}, {"kB", 1e3}, {"MB", 1e6}, {"GB", 1e9}}}) {
    const auto own = std::ranges::find(scale, unit, &Scale::value_type::first);
    if (own == scale.end() || typical == 0) continue;
    std::size_t chosen = 0;
    while (chosen + 1 < scale.size() && scale[chosen + 1].second <= typical * own->second) chosen++;
    if (scale[chosen].first == "h" && typical * own->second < kHoursFromNs) chosen--;
    return {scale[chosen].first, scale[chosen].second / own->second};
  }
  return {unit == "1" ? "" : unit, 1};
}

bool MetricSamples::is_duration() const {
  return std::ranges::count(std::array{"ns", "us", "µs", "ms", "s", "min", "h"}, unit) > 0;
}

void PointCaveats::add(const RunVerdict& verdict) {
  runs++;
  with_results += verdict.has_result();
  failed += verdict.status != RunStatus::passed;
  saturated += verdict.has_advisory(AdvisoryLevel::note, "saturated");
  incomplete += verdict.has_advisory(AdvisoryLevel::warning, "incomplete_work") ||
                verdict.has_advisory(AdvisoryLevel::note, "dropped_work");
  partly_counted += verdict.has_advisory(AdvisoryLevel::note, "not_counted");
}

void PointStatistics::present(const SweepPlan& plan) {
  for (const auto& [path, name] : plan.entry_names)
    if (std::string& known = entry_names_.try_emplace(path, name).first->second; known != name) known.clear();
  if (plan.presentation.empty()) return;

  const auto presentation = parse_json<nlohmann::ordered_json>(plan.presentation);
  for (const auto& [path, text] : presentation.at("labels").items()) labels_.try_emplace(path, text.get<std::string>());
  for (const auto& each : presentation.at("metrics")) {
    MetricSamples& metric = declared_.emplace_back();
    metric.name = each.at("name");
    metric.label = each.at("label");
    metric.share = each.at("share");
    metric.median = each.value("median", false);
    metric.converted = each.value("converted", false);
    metric.shape = metric_shape_named(each.value("shape", ""));
    const std::string path = each.value("path", "");
    const bool is_flag = path.ends_with(".saturated") && path.find_first_of(" +*/(") == std::string::npos;
    metric.binary = metric.shape == MetricShape::verdict || is_flag;
    metric.takes_percentile =
        metric.shape != MetricShape::verdict && takes_latency_percentile(path.empty() ? metric.name : path);
  }
}

void PointStatistics::add(const RunRecord& run) {
  const std::map<std::string, PercentileSample> percentiles = percentile_samples(run.histograms);
  for (const Metric& metric : run.metrics) {
    const auto [entry, added] = metrics_.try_emplace({metric.name, metric.unit});
    MetricSamples& samples = entry->second;
    if (added) {
      samples.name = samples.label = metric.name;
      samples.takes_percentile = takes_latency_percentile(metric.name);
      if (const auto known = std::ranges::find(declared_, metric.name, &MetricSamples::name); known != declared_.end())
        samples = *known;
      else if (const auto list =
                   std::ranges::find(declared_, metric.name.substr(0, metric.name.rfind('[')), &MetricSamples::name);
               list != declared_.end())
        samples = entry_samples(*list, metric.name);
      samples.unit = metric.unit;
    }

    const auto sample = percentiles.find(metric.name);
    samples.add(run.point, run.seed, metric.value, sample == percentiles.end() ? PercentileSample() : sample->second);
  }

  caveats_.resize(std::max(caveats_.size(), run.point + 1));
  caveats_[run.point].add(stored_verdict(run));
  caveats_[run.point].kept_up += run.has_kept_up;
}

std::vector<std::string> PointStatistics::series_labels() const {
  std::vector<std::string> labels;
  for (const MetricSamples& metric : declared_)
    if (metric.shape == MetricShape::steps || metric.shape == MetricShape::histogram) labels.push_back(metric.label);
  return labels;
}

std::vector<const MetricSamples*> PointStatistics::metrics(bool all) const {
  const auto position = [&](const MetricSamples* metric) {
    return std::ranges::find(declared_, metric->name, &MetricSamples::name);
  };
  std::vector<const MetricSamples*> found;
  for (const auto& [key, metric] : metrics_)
    if (all || position(&metric) != declared_.end()) found.push_back(&metric);
  std::ranges::stable_sort(found, MetricNameOrder(), &MetricSamples::name);
  std::ranges::stable_sort(found, {}, position);
  return found;
}

std::string PointStatistics::label(const std::string& path, const std::vector<std::string>& paths) const {
  const auto found = labels_.find(path);
  if (found != labels_.end()) return found->second;
  const std::string name = parameter_label(path, paths, entry_names_);
  return std::ranges::count(declared_, name, &MetricSamples::name) > 0 ? path : name;
}

}  // namespace conclave

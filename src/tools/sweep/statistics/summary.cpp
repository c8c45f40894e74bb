#include "tools/sweep/statistics/summary.hpp"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "core/text/json.hpp"

namespace conclave {

namespace {

using SummaryJson = nlohmann::ordered_json;

SummaryJson parameter_values_json(const Point& point) {
  SummaryJson values = SummaryJson::object();
  for (const auto& [path, value] : point.parameters) values[path] = value;
  return values;
}

void put_estimate(SummaryJson& object, const char* key, const std::string& prefix, const PointEstimate& estimate) {
  object[key] = estimate.values > 0 ? SummaryJson(estimate.mean) : SummaryJson();
  object[prefix + "low"] = estimate.interval ? SummaryJson(estimate.interval->low) : SummaryJson();
  object[prefix + "high"] = estimate.interval ? SummaryJson(estimate.interval->high) : SummaryJson();
}

/// Every row gets the keys of all references, because the rows are also those of a CSV file.
void put_references(SummaryJson& row, const SweepPlan& plan, const Point& point, const std::string& metric,
                    const PointEstimate& estimate) {
  for (const MetricReference& reference : plan.references) {
    const std::string value_key = "reference." + reference.name, deviation_key = "deviation." + reference.name;
    row.emplace(value_key, nullptr);
    row.emplace(deviation_key, nullptr);

    const std::optional<double> expected = reference.metric == metric ? reference.at(point) : std::nullopt;
    if (!expected) continue;
    row[value_key] = *expected;
    const std::optional<double> deviation = relative_deviation(estimate.mean, *expected);
    if (estimate.values > 0 && deviation) row[deviation_key] = *deviation;
  }
}

/// The numbers that the sweep file names, but that none of the summarised runs has. Their units are not known.
std::vector<MetricSamples> metrics_without_values(const SweepPlan& plan,
                                                  const std::vector<const MetricSamples*>& present) {
  std::vector<MetricSamples> absent;
  if (plan.presentation.empty()) return absent;

  const auto presentation = parse_json<SummaryJson>(plan.presentation);
  for (const SummaryJson& each : presentation.at("metrics")) {
    const std::string name = each.at("name");
    const MetricShape shape = metric_shape_named(each.value("shape", ""));
    const auto has_values = [&](const MetricSamples* metric) {
      return metric->name == name || metric->entry_of == name;
    };
    const bool is_number = shape == MetricShape::number || shape == MetricShape::verdict;
    if (is_number && !each.value("optional", false) && std::ranges::none_of(present, has_values))
      absent.emplace_back().name = name;
  }
  return absent;
}

/// Why a point has no value of a metric.
const char* reason_without_values(const PointCaveats& caveats) {
  if (caveats.runs == 0) return "no run is done, or none is selected";
  return caveats.with_results == 0 ? "no run has results" : "no run has the metric";
}

}  // namespace

std::map<std::size_t, std::size_t> baseline_points(const SweepPlan& plan, const std::vector<std::size_t>& points) {
  std::map<std::size_t, std::size_t> baselines;
  const std::string design = design_parameter(plan.paths);
  const std::string* first = points.empty() ? nullptr : plan.points[points.front()].find(design);
  if (!first) return baselines;

  for (const PointSelection::Group& group : PointSelection{plan.points, plan.paths, points}.groups({design})) {
    const std::string* own = plan.points[group.points.front()].find(design);
    for (std::size_t i = 1; i < group.points.size() && own && *own == *first; i++)
      baselines[group.points[i]] = group.points.front();
  }
  return baselines;
}

std::vector<SampledEffect> sampled_effects(const SweepPlan& plan, const std::vector<std::size_t>& points,
                                           const MetricSamples& metric, std::size_t offset) {
  std::vector<SampledEffect> effects;
  if (plan.sampled.empty()) return effects;
  for (const PointSelection::Group& group : PointSelection{plan.points, plan.paths, points}.groups(plan.sampled)) {
    for (const std::string& parameter : plan.sampled) {
      std::vector<double> inputs, outputs;
      for (const std::size_t point : group.points) {
        const std::string* value = plan.points[point].find(parameter);
        const std::optional<Quantity> input = value ? parse_quantity(*value) : std::nullopt;
        const PointEstimate output = metric.at(offset + point);
        if (!input || output.values == 0) continue;
        inputs.push_back(input->number());
        outputs.push_back(output.mean);
      }
      effects.push_back({group, parameter, rank_correlation(inputs, outputs)});
    }
  }
  return effects;
}

bool names_its_metrics(const SweepPlan& plan) {
  PointStatistics declared;
  declared.present(plan);
  return declared.has_named_metrics();
}

SweepSummary::SweepSummary(const Store& store, const SweepPlan& its_plan, const Where& where,
                           const std::vector<std::string>& only)
    : plan(its_plan) {
  statistics.present(plan);
  store.each_run([&](RunRecord&& run) {
    if (!plan.includes(run)) return;
    progress.add(plan, run);
    if (!where.has(plan.points[run.point], run)) return;
    if (!only.empty())
      std::erase_if(run.metrics, [&](const Metric& metric) { return std::ranges::count(only, metric.name) == 0; });
    statistics.add(run);
  });

  for (std::size_t point = 0; point < plan.points.size(); point++)
    if (where.has(plan.points[point], point)) points.push_back(point);
  limits = progress.limits(plan, where);

  // A selection takes whole searches, so it need not contain the point of a limit.
  std::set<std::size_t> unselected;
  for (const Limit& limit : limits)
    if (limit.found && !where.has(plan.points[*limit.found], *limit.found)) unselected.insert(*limit.found);
  if (unselected.empty()) return;
  store.each_run([&](RunRecord&& run) {
    if (plan.includes(run) && unselected.contains(run.point)) statistics.add(run);
  });
}

SummaryJson SweepSummary::estimates_json(bool all) const {
  SummaryJson rows = SummaryJson::array();
  const std::map<std::size_t, std::size_t> baselines = baseline_points(plan, points);
  std::vector<const MetricSamples*> metrics = statistics.metrics(all);
  const std::vector<MetricSamples> absent = metrics_without_values(plan, metrics);
  for (const MetricSamples& metric : absent) metrics.push_back(&metric);

  for (const std::size_t point : points) {
    const auto baseline = baselines.find(point);
    const PointCaveats caveats = statistics.caveats(point);
    if (plan.limit && caveats.runs == 0) continue;  // A search tries only a few of its candidates.

    for (const MetricSamples* metric : metrics) {
      const PointEstimate estimate = metric->at(point);
      const bool has_values = metric->runs_at(point) > 0;
      if (!has_values && !metric->entry_of.empty()) continue;  // The points' series differ in their entries.

      SummaryJson row{{"point", point},
                      {"parameters", parameter_values_json(plan.points[point])},
                      {"metric", metric->name},
                      {"unit", metric->unit.empty() ? SummaryJson() : SummaryJson(metric->unit)},
                      {"summary", has_values ? SummaryJson(name_of(metric->summary_at(point))) : SummaryJson()},
                      {"runs", caveats.runs},
                      {"failed", caveats.failed},
                      {"incomplete", caveats.incomplete},
                      {"saturated", caveats.saturated},
                      {"values", metric->runs_at(point)}};
      put_estimate(row, "estimate", "", estimate);

      const bool compared = baseline != baselines.end();
      const PointEstimate paired = compared ? metric->difference(point, baseline->second) : PointEstimate();
      row["baseline"] = compared ? SummaryJson(baseline->second) : SummaryJson();
      row["pairs"] = paired.values;
      put_estimate(row, "difference", "difference_", paired);
      const PointEstimate change = compared ? metric->change(point, baseline->second) : PointEstimate();
      put_estimate(row, "change", "change_", change);

      std::string absence = has_values ? estimate.absence : reason_without_values(caveats);
      if (absence.empty()) absence = change.absence;
      if (absence.empty() && compared && paired.values == 0) absence = "the baseline has no value for these seeds";
      row["units"] = estimate.units > 0 ? SummaryJson(estimate.units) : SummaryJson();
      row["reason"] = absence.empty() ? SummaryJson() : SummaryJson(absence);
      put_references(row, plan, plan.points[point], metric->name, estimate);
      rows.push_back(std::move(row));
    }
  }
  return rows;
}

SummaryJson SweepSummary::limit_json(const Limit& limit) const {
  const LimitRule rule = plan.limit.value_or(LimitRule());
  const auto value_at = [&](std::optional<std::size_t> point) {
    return point ? SummaryJson(*plan.points[*point].find(rule.parameter)) : SummaryJson();
  };
  return {{"parameters", parameter_values_json(limit.group.shared)},
          {"parameter", rule.parameter},
          {"finished", limit.finished},
          {"limit", value_at(limit.found)},
          {"low", value_at(rule.lowest ? limit.beyond : limit.safe)},
          {"high", value_at(rule.lowest ? limit.safe : limit.beyond)},
          {"point", limit.found ? SummaryJson(*limit.found) : SummaryJson()},
          {"at_end", limit.found == limit.group.points.back()},
          {"monotonic", !limit.dip}};
}

SummaryJson SweepSummary::json() const {
  SummaryJson out{{"estimates", estimates_json(false)}};
  for (const Limit& limit : limits) out["limits"].push_back(limit_json(limit));
  for (const MetricSamples* metric : statistics.metrics(false)) {
    for (const auto& [group, parameter, correlation] : sampled_effects(plan, points, *metric)) {
      SummaryJson row{{"parameters", parameter_values_json(group.shared)},
                      {"parameter", parameter},
                      {"metric", metric->name},
                      {"points", correlation.values}};
      put_estimate(row, "correlation", "", correlation);
      out["correlations"].push_back(std::move(row));
    }
  }
  return out;
}

}  // namespace conclave

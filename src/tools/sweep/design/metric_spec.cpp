#include "tools/sweep/design/metric_spec.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "core/main_figures.hpp"
#include "core/options/quantity.hpp"
#include "core/results/result_units.hpp"
#include "core/text/join_text.hpp"
#include "simulator/import/tables/sheet_units.hpp"
#include "simulator/scenario/expectations/known_results.hpp"
#include "simulator/scenario/scenario.hpp"
#include "tools/sweep/design/unit_conversion.hpp"
#include "tools/sweep/design/wait_metrics.hpp"
#include "tools/sweep/statistics/verdict_metrics.hpp"

namespace conclave {

namespace {

constexpr std::array<std::string_view, 5> kMetricShapeNames{"number", "verdict", "list", "steps", "histogram"};

/// Why a path that the catalogue knows gives no number; empty if it may.
std::string shape_problem(const std::string& path, bool in_arithmetic) {
  const ResultLookup result = look_up_result(path);
  if (result.function == "count") return {};
  if (result.shape == ResultLookup::Shape::text) return fmt::format("`{}` is a text, not a number", path);
  if (result.shape == ResultLookup::Shape::container)
    return fmt::format("`{}` is not a single number; {}", path, result.hint);
  if (in_arithmetic && result.function.empty() && path.find("[]") != std::string::npos)
    return fmt::format("`{0}` is a series; expected such as `mean({0})`", path);
  return {};
}

MetricSpec metric_of(const std::string& name, const Value& path) {
  MetricSpec metric{name, path.text, unit_of_path(path.text), path.at};
  if (is_verdict_metric(path.text) || path.text == "performance.latency_histogram") {
    metric.shape = is_verdict_metric(path.text) ? MetricShape::verdict : MetricShape::histogram;
    metric.unit = "1";
    return metric;
  }

  try {
    Expression expression = Expression::of_results(path.text);
    if (expression.operands() != std::vector{path.text})
      metric.unit = metric.arithmetic.emplace(std::move(expression)).unit();
  } catch (const ExpressionError& error) {
    // A name within a path can have any character, as the model `vendor/small` has.
    const auto has = [&](const char* sign) { return path.text.find(sign) != std::string::npos; };
    if (has(" + ") || has(" - ") || has(" * ") || has(" / ") || has(" ^ ") ||
        !look_up_result(path.text).problem.empty())
      metric.problem = error.what();
  }

  for (const std::string& each : metric.paths())
    if (metric.problem.empty()) metric.problem = shape_problem(each, metric.arithmetic.has_value());
  if (!metric.arithmetic && path.text.find("[]") != std::string::npos && !path.text.ends_with(')'))
    metric.shape = path.text.starts_with("over_time.") ? MetricShape::steps : MetricShape::list;
  return metric;
}

/// Returns one metric, or one for each part if the path names all parts of a latency.
std::vector<MetricSpec> metrics_at(const std::string& name, const Value& path) {
  std::vector<MetricSpec> metrics;
  for (const std::string& part : latency_part_keys(path.text)) {
    Value of_part = path;
    of_part.text += "." + part;
    metrics.push_back(metric_of(fmt::format("{}.{}", name, part), of_part));
  }
  if (metrics.empty()) metrics.push_back(metric_of(name, path));
  return metrics;
}

/// Whether the metric is a verdict, or one number of the catalogue, so that no user has chosen its unit.
bool is_built_in_number(const MetricSpec& metric) {
  if (metric.shape == MetricShape::verdict) return true;
  return !metric.arithmetic && look_up_result(metric.path).shape == ResultLookup::Shape::number;
}

/// The figures of a built-in summary `latency` are in nanoseconds, and `per_second` is a rate, although their paths do
/// not end in the usual way.
std::string unit_in_results(const MetricSpec& metric) {
  if (metric.path.ends_with(".per_second") && is_built_in_number(metric)) return "1/s";
  const bool is_latency = metric.path.find(".latency.") != std::string::npos && !metric.path.ends_with(".count");
  return is_latency && metric.shape == MetricShape::number && is_built_in_number(metric) ? "ns" : metric.unit;
}

/// Whether the unit says more than what a plain number counts, as `ms`, `messages/s` and `kops` do.
bool is_more_than_a_count(const std::string& unit) {
  const std::string spelled = standard_rate_unit(unit);
  const std::size_t slash = spelled.find('/');
  return is_physical_unit(unit) || counting_factor(spelled.substr(0, slash)).value_or(1) != 1 ||
         (slash != std::string::npos && is_physical_unit(spelled.substr(slash + 1)));
}

/// Whether a unit to which a rate cannot be converted would misstate it, as `requests` and `requests/day` would. Any
/// other word, such as `IOPS`, is only a label.
bool misstates_a_rate(const std::string& unit) {
  return counting_factor(unit) || standard_rate_unit(unit).find('/') != std::string::npos;
}

/// Converts the values if both units are known, and refuses a unit to which they cannot be converted. The unit of a
/// user's result without a unit in its name is not known. Neither is that of arithmetic with a plain factor, which may
/// be a conversion by hand.
void apply_metric_unit(MetricSpec& metric, const Value& written, Diagnostics& diagnostics) {
  const std::string unit = standard_unit(QuantityKind::probability, written.text).value_or(written.text);
  const std::string known = unit_in_results(metric);
  metric.unit = unit;
  const std::optional<double> factor = unit_factor(known, unit);
  const auto is_own = [](const std::string& path) {
    return look_up_result(path).shape == ResultLookup::Shape::unknown;
  };
  const bool by_hand = metric.arithmetic && metric.arithmetic->has_plain_factor();
  if (known == unit) return;

  if (known == "1" && is_more_than_a_count(unit) && is_built_in_number(metric)) {
    diagnostics.error(written.at,
                      fmt::format("`{}` is a plain number, which cannot be converted to `{}`", metric.name, unit),
                      "name what it counts, as in `unit: messages`, or divide it, as in `PATH / sim_time_s` or "
                      "`PATH / 1000`");
    return;
  }
  if (factor == 1.0 || (known == "1" && !factor)) return;

  if (!factor) {
    if (has_dimension(unit) || unit == "%" || is_physical_unit(known) || is_physical_unit(unit) ||
        (!by_hand && misstates_a_rate(unit)))
      diagnostics.error(written.at,
                        fmt::format("`{}` is in {}, which cannot be converted to `{}`", metric.name, known, unit),
                        "expected a unit of the same kind, such as `ms` for a time, `kB` or `kbit` for a size, or "
                        "`requests/s`, `/min` or `/h` for a rate");
    return;
  }

  // A percentage in the arithmetic states the scale of a user's result.
  const bool is_unknown = known == "1" && metric.shape != MetricShape::verdict &&
                          std::ranges::any_of(metric.paths(), is_own) && metric.path.find('%') == std::string::npos;
  const auto refuse = [&](std::string_view reason, std::string remedy) {
    diagnostics.error(written.at,
                      fmt::format("`{}` cannot be converted to `{}`, because {}", metric.name, unit, reason),
                      std::move(remedy));
  };

  if (metric.shape == MetricShape::histogram) {
    refuse("it is a histogram", "remove `unit`");
  } else if (by_hand) {
    refuse("its arithmetic has a factor that may convert it already",
           "remove a factor that converts; to keep one, divide by the unit, as in `PATH * 2 / 1ms`, or write it as a "
           "percentage, as in `PATH * 50%`");
  } else if (is_unknown) {
    refuse("its own unit is not known",
           "write `PATH * 100%` if it is a plain number or a fraction, or `PATH * 1%` if it counts percent");
  } else {
    metric.factor = *factor;
  }
}

void apply_metric_summary(MetricSpec& metric, const Value& summary, Diagnostics& diagnostics) {
  metric.median = summary.text == "median";
  if (!metric.median && summary.text != "mean")
    diagnostics.error(summary.at, fmt::format("found {}", summary.describe()), "expected `mean` or `median`");
  else if (metric.median && (metric.shape == MetricShape::verdict || metric.shape == MetricShape::histogram))
    diagnostics.error(summary.at, fmt::format("`{}` has no median over seeds", metric.path), "remove `summary`");
}

std::optional<ResultAbsence> missing_section(const ResultLookup& result, const Scenario& scenario) {
  const auto has_disk = [](const GroupSection& group) { return group.disk != nullptr; };
  if (result.function == "count") return std::nullopt;
  if (result.is_below("over_time") && !scenario.over_time)
    return ResultAbsence{"the scenario records no time series", "add such as `over_time: { every: 1s }`"};
  if (result.is_below("metrics.tcp") && !scenario.network.tcp())
    return ResultAbsence{"the scenario does not use TCP", "add `network: { transport: tcp }`"};
  if (result.is_below("metrics.disk") && std::ranges::none_of(scenario.groups, has_disk))
    return ResultAbsence{"no group has a `disk`", ""};

  const auto has_cost = [&](const OutcomeKeys& keys) {
    return !keys.cost.empty() && !absence_of({.outcome = std::string(keys.outcome)}, scenario);
  };
  if (result.is_below("performance.cost_per_unit") && std::ranges::none_of(declared_outcomes(), has_cost))
    return ResultAbsence{"no agent calls a model, so nothing has a price", "see `conclave explain cost`"};
  return std::nullopt;
}

}  // namespace

std::string_view name_of(MetricShape shape) {
  return kMetricShapeNames.at(static_cast<std::size_t>(shape));
}

MetricShape metric_shape_named(std::string_view name) {
  const auto* found = std::ranges::find(kMetricShapeNames, name);
  return found == kMetricShapeNames.end() ? MetricShape::number
                                          : static_cast<MetricShape>(found - kMetricShapeNames.begin());
}

std::vector<MetricSpec> read_metrics(const Value& written, Diagnostics& diagnostics) {
  std::vector<MetricSpec> metrics;
  if (!written.is_list() && !written.is_map())
    diagnostics.error(written.at, fmt::format("found {}", written.describe()),
                      "expected a list of paths into the results, or `name: path` for each");

  for (const Value& item : written.items) {
    if (item.is_scalar())
      std::ranges::move(metrics_at(item.text, item), std::back_inserter(metrics));
    else
      diagnostics.error(item.at, fmt::format("found {}", item.describe()), "expected a path into the results");
  }

  for (const Value::Entry& entry : written.entries) {
    const Value* path = entry.value.is_map() ? entry.value.find("path") : &entry.value;
    const Value* unit = entry.value.is_map() ? entry.value.find("unit") : nullptr;
    if (!path || !path->is_scalar() || (unit && !unit->is_scalar())) {
      diagnostics.error(entry.value.at, fmt::format("found {}", entry.value.describe()),
                        "expected a path into the results, or `{ path: PATH, unit: UNIT, summary: median }`");
      continue;
    }

    const std::vector<MetricSpec> named = metrics_at(entry.key, *path);
    for (const MetricSpec& metric : named) {
      metrics.push_back(metric);
      if (unit) apply_metric_unit(metrics.back(), *unit, diagnostics);
    }
    for (const Value::Entry& option : entry.value.entries) {
      if (option.key == "summary" && named.size() > 1)
        diagnostics.error(option.value.at, "the parts of a latency add up only as means over seeds",
                          "remove `summary`");
      else if (option.key == "summary")
        apply_metric_summary(metrics.back(), option.value, diagnostics);
      else if (option.key != "path" && option.key != "unit")
        diagnostics.error(option.at, fmt::format("the metric `{}` has the unknown key `{}`", entry.key, option.key),
                          suggestion(option.key, {"path", "unit", "summary"}));
    }
  }
  return metrics;
}

std::vector<MetricSpec> default_metrics(Location at) {
  // Stored sweeps have the hash of these, in this order.
  constexpr std::array<std::string_view, 4> kRequired{"latency", "throughput", "completed", "messages"};
  std::vector<MetricSpec> metrics;
  for (const MainFigure& figure : all_main_figures())
    metrics.push_back({.name = figure.name,
                       .path = figure.path,
                       .unit = unit_of_path(figure.path),
                       .at = at,
                       .optional = std::ranges::count(kRequired, figure.name) == 0});

  std::ranges::stable_sort(metrics, {}, [](const MetricSpec& metric) {
    return !metric.optional ? 0 : metric.path.starts_with("outcome.") ? 1 : 2;
  });
  return metrics;
}

void MetricCheck::add(const Scenario& scenario) {
  const std::vector<std::string> kinds = measured_kinds(scenario);
  for (std::size_t i = 0; i < metrics_.size(); i++) {
    const MetricSpec& metric = metrics_[i];
    if (metric.optional) continue;

    const bool is_verdict = metric.shape == MetricShape::verdict;
    std::optional<ResultAbsence> absence = is_verdict ? absence_of_verdict_metric(metric.path, scenario) : std::nullopt;
    for (const std::string& path : is_verdict ? std::vector<std::string>() : metric.paths()) {
      const ResultLookup result = look_up_result(path);
      if (!absence) absence = absence_of(result, scenario);
      if (!absence) absence = missing_section(result, scenario);
      if (result.is_below("performance") && kinds.size() > 1 && ambiguous_.empty())
        ambiguous_.error(
            metric.at,
            fmt::format("the metric `{}` is ambiguous: {} has the work {}", metric.name, scenario.file.string(),
                        join_text(kinds, " and ")),
            fmt::format("add such as `measure: {}` to the scenario, to its design or to `set`", kinds.front()));
    }

    if (!absence) present_.insert(i);
    if (absence && !absences_[i])
      absences_[i] = {metric.at, fmt::format("no point has the metric `{}`: {}", metric.name, absence->problem),
                      absence->hint};
  }
}

Diagnostics MetricCheck::errors() const {
  Diagnostics errors = ambiguous_;
  for (std::size_t i = 0; i < metrics_.size(); i++) {
    if (!metrics_[i].problem.empty())
      errors.error(metrics_[i].at, fmt::format("the metric `{}`: {}", metrics_[i].name, metrics_[i].problem));
    else if (const auto& absence = absences_[i]; absence && !present_.contains(i))
      errors.error(absence->at, absence->message, absence->hint);
  }
  return errors;
}

}  // namespace conclave

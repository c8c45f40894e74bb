#include "tools/cli/explain/metric_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "core/main_figures.hpp"
#include "core/results/metric_catalogue.hpp"
#include "core/results/result_units.hpp"
#include "core/text/join_text.hpp"
#include "tools/cli/explain/component_text.hpp"
#include "tools/cli/explain/work_kinds.hpp"

namespace conclave {

namespace {

/// A number without a unit shows its range instead, if it has a particular one.
std::string unit_text(const MetricInfo& metric) {
  if (metric.text) return {};
  if (metric.path.ends_with(".variance") && unit_of_path(metric.path) == "ns") return "ns^2";
  const std::string_view range = declared_range(metric.path);
  return range.empty() ? unit_of_path(metric.path) : std::string(range);
}

/// A meaning that several paths share stands beside the first.
template <class Selects>
std::string metric_lines(const Selects& selects) {
  std::string text;
  std::string_view meaning;
  for (const MetricInfo& metric : all_metrics()) {
    if (!selects(metric)) continue;
    text += fmt::format("  {:<42} {:<4} {}", metric.path, unit_text(metric),
                        metric.meaning == meaning ? "" : metric.meaning);
    text.erase(text.find_last_not_of(' ') + 1) += '\n';
    meaning = metric.meaning;
  }
  return text;
}

/// The first clause says what a metric is. The others state its limits, in words that are mostly about other things.
bool first_clause_has(std::string_view meaning, const std::string& word) {
  std::string clause(meaning.substr(0, std::min(meaning.find(". "), meaning.find_first_of(":;"))));
  std::erase(clause, ',');
  return fmt::format(" {} ", clause).find(" " + word + " ") != std::string::npos;
}

}  // namespace

std::string metric_overview() {
  std::vector<std::string> outcomes, kinds;
  for (const OutcomeKeys& each : declared_outcomes()) {
    outcomes.emplace_back(each.outcome);
    kinds.insert(kinds.end(), each.work.begin(), each.work.end());
  }

  return fmt::format(
      "{}\n{}\n\n{}\n",
      metric_lines([](const MetricInfo& metric) { return !metric.text && !metric.path.starts_with("outcome."); }),
      paragraph(fmt::format("KIND is a kind of work: {}, or one of your own. `0..1` marks a share, `sum` a sum of "
                            "shares, and `+/-` a number that can be negative.",
                            join_text(kinds, ", "))),
      paragraph(
          fmt::format("`conclave explain outcome.NAME` lists the results of a family: {}. A function reduces a list to "
                      "one number, for example `p99(outcome.consensus.rounds[].latency_ns)`.",
                      join_text(outcomes, ", "))));
}

std::string main_figures_text(const std::string& name) {
  const auto in_words = [](std::string text) {
    std::ranges::replace(text, '_', ' ');
    return text;
  };
  std::vector<MainFigure> figures = all_main_figures();
  for (const OutcomeKeys& outcome : declared_outcomes())
    for (const std::string& kind : name.empty() ? std::vector<std::string>() : outcome.work)
      for (const MainFigure& figure : figures_of_work(kind)) figures.push_back(figure);

  const std::vector<MetricInfo> metrics = all_metrics();
  std::string text;
  for (const MainFigure& figure : figures) {
    if (!name.empty() && figure.name != name && figure.label != in_words(name)) continue;
    text += fmt::format("  {:<24} {:<32} {} is better\n", figure.name, figure.path,
                        figure.better == BetterIf::lower ? "lower" : "higher");
    const auto metric = std::ranges::find(metrics, look_up_result(figure.path).pattern, &MetricInfo::path);
    if (!name.empty() && metric != metrics.end()) text += fmt::format("      {}\n", metric->meaning);
  }
  return text;
}

std::string outcome_of_work(const std::string& kind) {
  for (const OutcomeKeys& each : declared_outcomes())
    if (std::ranges::count(each.work, kind) > 0) return std::string(each.outcome);
  return {};
}

std::string work_kind_text(const std::string& kind) {
  std::string text;
  const auto add = [&text](std::string_view label, std::string_view meaning) {
    if (!meaning.empty()) text += fmt::format("  {:<10} {}\n", label, meaning);
  };

  for (const WorkKindMeaning& each : work_kind_meanings()) {
    if (each.name != kind) continue;
    add("unit", each.unit);
    add("started", each.started);
    add("completed", each.completed);
    add("failed", each.failed);
  }
  return text;
}

std::string metrics_named(const std::string& name, bool widely) {
  const ResultLookup result = look_up_result(name);
  if (result.problem.empty() && widely)
    return metric_lines([&](const MetricInfo& metric) {
      return (metric.path + ".").starts_with(result.pattern + ".") || metric.path.starts_with(result.pattern + "[");
    });

  return metric_lines([&](const MetricInfo& metric) {
    if (metric.path.starts_with(name + ".") || metric.path.starts_with("performance." + name + "_")) return true;
    if (!widely)
      return metric.path.starts_with("metrics.") && metric.path.find('[') == std::string::npos &&
             metric.path.ends_with("." + name);
    return (metric.path + ".").find("." + name + ".") != std::string::npos || first_clause_has(metric.meaning, name);
  });
}

}  // namespace conclave

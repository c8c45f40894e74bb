#include "core/main_figures.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <iterator>
#include <utility>

#include "core/component.hpp"
#include "core/component_names.hpp"
#include "core/results/result_units.hpp"
#include "core/units.hpp"

namespace conclave {

namespace {

/// One figure of work, for the measured work and for any kind. `{}` stands for the kind. Sweeps and expected.txt store
/// the names, so they must not change.
struct WorkFigureRow {
  struct Form {
    std::string_view name, label, path;
  };
  Form measured;
  Form of_kind;
  BetterIf better = BetterIf::lower;
};

constexpr std::array<WorkFigureRow, 8> kWorkFigureRows{{
    {{"latency", "mean latency", "performance.latency_ns.mean"},
     {"{}.mean_ns", "mean latency of {}", "work_timing.{}.latency_ns.mean"}},
    {{"median_latency", "median latency", "performance.latency_ns.p50"},
     {"{}.p50_ns", "median latency of {}", "work_timing.{}.latency_ns.p50"}},
    {{"p99_latency", "99th percentile latency", "performance.latency_ns.p99"},
     {"{}.p99_ns", "99th percentile latency of {}", "work_timing.{}.latency_ns.p99"}},
    {{"throughput", "throughput", "performance.completed_per_s"},
     {"{}.completed_per_s", "throughput of {}", "work_timing.{}.completed_per_s"},
     BetterIf::higher},
    {{"completed", "completed", "performance.completed_share"},
     {"{}.completed", "completed {}", "work.{}.completed"},
     BetterIf::higher},
    {{"failed_work", "failed work", "performance.failed"}, {"{}.failed", "failed {}", "work.{}.failed"}},
    {{"longest_gap", "longest gap in service", "performance.longest_gap_ns"},
     {"{}.longest_gap_ns", "longest gap in service of {}", "work_timing.{}.longest_gap_ns"}},
    {{"messages", "messages per unit", "performance.messages_per_unit"}, {}},
}};

ComponentFacts<std::vector<OutcomeFigure>>& outcome_figure_registry() {
  static ComponentFacts<std::vector<OutcomeFigure>> all;
  return all;
}

std::string result_key_in_words(std::string_view key) {
  std::string words(key.ends_with("_ns") ? key.substr(0, key.size() - 3) : key);
  std::ranges::replace(words, '_', ' ');
  std::ranges::replace(words, '.', ' ');
  return words;
}

}  // namespace

bool declare_main_figures(std::string_view outcome, std::vector<OutcomeFigure> figures) {
  outcome_figure_registry().replace(outcome, std::move(figures));
  return true;
}

std::string MainFigure::text(double value) const {
  constexpr double kLargestInteger = 1e18;
  if (share) return rounded_number(100 * value) + "%";
  if (std::abs(value) > kLargestInteger) return fmt::format("{:.4g}", value);

  const std::string unit = unit_of_path(path), sign = value < 0 ? "-" : "";
  const std::int64_t size = std::llround(std::abs(value));
  if (unit == "ns") return sign + rounded(Duration(size));
  if (unit == "B") return sign + rounded_bytes(static_cast<std::uint64_t>(size));
  return unit == "1/s" ? rounded_rate(value) : rounded_number(value) + (unit == "s" ? " s" : "");
}

std::vector<MainFigure> measured_work_figures() {
  std::vector<MainFigure> figures;
  for (const WorkFigureRow& row : kWorkFigureRows) {
    const auto [name, label, path] = row.measured;
    figures.push_back({std::string(name), std::string(label), std::string(path), row.better, path.ends_with("_share"),
                       path.ends_with(".failed")});
  }
  return figures;
}

std::vector<MainFigure> figures_of_work(std::string_view kind) {
  const auto filled = [](std::string_view pattern, std::string_view text) {
    return std::string(pattern).replace(pattern.find("{}"), 2, text);
  };

  std::vector<MainFigure> figures;
  for (const WorkFigureRow& row : kWorkFigureRows) {
    const auto [name, label, path] = row.of_kind;
    if (name.empty()) continue;
    figures.push_back({filled(name, kind), filled(label, result_key_in_words(kind)), filled(path, kind), row.better,
                       false, path.starts_with("work.")});
  }
  return figures;
}

std::vector<MainFigure> traffic_figures() {
  return {{.name = "messages_sent", .label = "messages sent", .path = "metrics.messages_sent", .count = true},
          {.name = "bytes_sent", .label = "bytes sent", .path = "metrics.bytes_sent", .count = true}};
}

std::vector<MainFigure> figures_of_outcome(std::string_view outcome) {
  std::vector<MainFigure> figures;
  const auto* declared = outcome_figure_registry().find(OutcomeKind::kName, outcome);
  if (!declared) return figures;

  for (const OutcomeFigure& each : *declared) {
    const std::string name = fmt::format("{}.{}", outcome, each.key);
    figures.push_back({name, each.label.empty() ? result_key_in_words(each.key) : each.label, "outcome." + name,
                       each.better, each.share || each.key.ends_with("_share")});
  }
  return figures;
}

std::vector<MainFigure> all_main_figures() {
  std::vector<MainFigure> all = measured_work_figures();
  for (const std::string_view outcome : outcome_figure_registry().names(OutcomeKind::kName))
    std::ranges::move(figures_of_outcome(outcome), std::back_inserter(all));
  std::ranges::move(traffic_figures(), std::back_inserter(all));
  return all;
}

}  // namespace conclave

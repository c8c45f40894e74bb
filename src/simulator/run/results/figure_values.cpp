#include "simulator/run/results/figure_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/component.hpp"
#include "core/diagnostics.hpp"
#include "simulator/run/results/phases/measurements.hpp"
#include "simulator/trace/results/result_path.hpp"

namespace conclave {

std::vector<MainFigure> known_main_figures(const nlohmann::json& object) {
  std::vector<MainFigure> all = all_main_figures();
  for (const nlohmann::json& each : object.value(kDeclaredFigures, nlohmann::json::array())) {
    MainFigure figure{each.at("name"), each.at("label"), each.at("path"),
                      each.at("better") == "lower" ? BetterIf::lower : BetterIf::higher, each.at("share")};
    if (std::ranges::count(all, figure.path, &MainFigure::path) == 0) all.push_back(std::move(figure));
  }
  return all;
}

std::vector<FigureValue> main_figure_values(const nlohmann::json& results, ShownWork work) {
  const bool by_kind = work == ShownWork::every_kind || !results.contains("performance");
  std::vector<MainFigure> figures;
  if (by_kind && results.contains("work"))
    for (const auto& [kind, counts] : results.at("work").items())
      std::ranges::move(figures_of_work(kind), std::back_inserter(figures));
  for (MainFigure& figure : known_main_figures(results))
    if (!by_kind || !figure.path.starts_with("performance.")) figures.push_back(std::move(figure));

  std::vector<FigureValue> values;
  for (MainFigure& figure : figures)
    if (const std::optional<double> value = find_number(results, figure.path))
      values.push_back({std::move(figure), *value});
  return values;
}

std::vector<MainFigure> figures_of_users_outcome(std::string_view outcome) {
  const ComponentInfo* component = find_component(OutcomeKind::kName, outcome);
  return component && !component->built_in ? figures_of_outcome(outcome) : std::vector<MainFigure>();
}

nlohmann::ordered_json main_figure_json(const MainFigure& figure) {
  return {{"name", figure.name},
          {"label", figure.label},
          {"path", figure.path},
          {"better", figure.better == BetterIf::lower ? "lower" : "higher"},
          {"share", figure.share}};
}

void summarise_declared_figures(const Outcome& outcome, const RunEnd& end, OutcomeResult& result,
                                Advisories& advisories) {
  const std::vector<MainFigure> figures = figures_of_users_outcome(result.family);
  if (figures.empty()) return;
  nlohmann::json results;
  results["outcome"][result.family] = outcome.value(end);
  if (results["outcome"][result.family].is_null()) return;

  SummaryFigures summary;
  for (const MainFigure& figure : figures) {
    if (const std::optional<double> value = find_number(results, figure.path)) {
      summary.add_key(fmt::format("{} {}", figure.label, figure.text(*value)));
    } else if (const auto found = find_result(results, figure.path); !found || !found->is_null()) {
      const std::vector<std::string> numbers = number_paths(results);
      advisories.warnings.push_back({"unknown_name",
                                     fmt::format("the main figure `{}` is no number in the results{}{}", figure.path,
                                                 numbers.empty() ? "" : "; ", suggestion(figure.path, numbers)),
                                     {{"name", figure.path}}});
    }
  }

  summary.add(result.summary.all(), result.summary.key());
  result.summary = std::move(summary);
}

}  // namespace conclave

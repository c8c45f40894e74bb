#include "tools/regression/stored_difference.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "core/user_error.hpp"
#include "simulator/run/results/files/stored_run.hpp"

namespace conclave {

namespace {

/// The run's verdict has the empty name. A check that is listed several times has all its verdicts, in their order.
std::map<std::string, std::string> stored_verdicts_by_name(const nlohmann::json& results) {
  std::map<std::string, std::string> verdicts;
  verdicts[""] = results.at("verdict").get<std::string>();
  for (const nlohmann::json& check : results.at("checks")) {
    std::string& text = verdicts[check.at("name").get<std::string>()];
    text += (text.empty() ? "" : ", ") + check.at("verdict").get<std::string>();
  }
  return verdicts;
}

std::vector<ChangedVerdict> changed_stored_verdicts(const nlohmann::json& a, const nlohmann::json& b) {
  std::map<std::string, ChangedVerdict> all;
  for (const auto& [name, verdict] : stored_verdicts_by_name(a)) all[name].a = verdict;
  for (const auto& [name, verdict] : stored_verdicts_by_name(b)) all[name].b = verdict;

  std::vector<ChangedVerdict> changed;
  for (const auto& [name, verdicts] : all)
    if (verdicts.a != verdicts.b) changed.push_back({name, verdicts.a, verdicts.b});
  return changed;
}

/// An earlier release may not have measured a figure, so an absent count is not taken for 0.
std::vector<FigureChange> changed_stored_figures(const nlohmann::json& a, const nlohmann::json& b) {
  std::vector<FigureChange> changes;
  const auto change_of = [&changes](const MainFigure& figure) -> FigureChange& {
    const auto found = std::ranges::find(changes, figure.path, &FigureChange::name);
    return found != changes.end() ? *found : changes.emplace_back(FigureChange{figure.path, figure});
  };
  for (const FigureValue& each : main_figure_values(a, ShownWork::every_kind)) change_of(each).before = each.value;
  for (const FigureValue& each : main_figure_values(b, ShownWork::every_kind)) change_of(each).after = each.value;

  std::erase_if(changes, [](const FigureChange& change) { return change.before == change.after; });
  return changes;
}

}  // namespace

StoredDifference compare_stored_runs(const std::filesystem::path& a, const std::filesystem::path& b) try {
  const nlohmann::json of_a = stored_run_results(a), of_b = stored_run_results(b);
  if (of_a.at("fingerprint") == of_b.at("fingerprint")) return {.equal = true};
  return {.verdicts = changed_stored_verdicts(of_a, of_b), .figures = changed_stored_figures(of_a, of_b)};
} catch (const nlohmann::json::exception& error) {
  throw UserError(fmt::format("the results in {} or {} are damaged: {}", a.string(), b.string(), error.what()));
}

}  // namespace conclave

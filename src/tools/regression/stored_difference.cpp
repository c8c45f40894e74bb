#include "tools/regression/stored_difference.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "core/user_error.hpp"
#include "simulator/run/results/files/stored_run.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

namespace {

/// The run's verdict has the empty name. A check that is listed several times has all its verdicts, in their order.
void add_stored_verdicts(const std::filesystem::path& folder, std::string ChangedVerdict::*side,
                         std::map<std::string, ChangedVerdict>& by_name) {
  const auto add = [&](const std::string& name, const std::string& verdict) {
    ChangedVerdict& entry = by_name[name];
    entry.check = name;
    entry.*side += ((entry.*side).empty() ? "" : ", ") + verdict;
    entry.only_passes = entry.only_passes && verdict == "pass";
  };

  const nlohmann::ordered_json results = read_result_file(folder / kVerdictFile);
  add("", results.at("verdict").get<std::string>());
  for (const nlohmann::ordered_json& check : results.at("checks"))
    add(check.at("name").get<std::string>(), check.at("verdict").get<std::string>());
}

UserError damaged_results_error(const std::filesystem::path& a, const std::filesystem::path& b, const char* problem) {
  return UserError(fmt::format("the results in {} or {} are damaged: {}", a.string(), b.string(), problem));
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

bool verdicts_agree(const std::vector<ChangedVerdict>& changes) {
  return std::ranges::all_of(changes, &ChangedVerdict::only_passes);
}

std::vector<ChangedVerdict> compare_stored_verdicts(const std::filesystem::path& a,
                                                    const std::filesystem::path& b) try {
  if (!is_run_folder(a) || !is_run_folder(b)) return {};

  std::map<std::string, ChangedVerdict> by_name;
  add_stored_verdicts(a, &ChangedVerdict::a, by_name);
  add_stored_verdicts(b, &ChangedVerdict::b, by_name);

  std::vector<ChangedVerdict> changed;
  for (const auto& [name, verdicts] : by_name)
    if (verdicts.a != verdicts.b) changed.push_back(verdicts);
  return changed;
} catch (const nlohmann::json::exception& error) {
  throw damaged_results_error(a, b, error.what());
}

StoredDifference compare_stored_runs(const std::filesystem::path& a, const std::filesystem::path& b) try {
  const nlohmann::json of_a = stored_run_results(a), of_b = stored_run_results(b);
  if (of_a.at("fingerprint") == of_b.at("fingerprint"))
    return {.equal = true, .verdicts = compare_stored_verdicts(a, b)};
  return {.verdicts = compare_stored_verdicts(a, b), .figures = changed_stored_figures(of_a, of_b)};
} catch (const nlohmann::json::exception& error) {
  throw damaged_results_error(a, b, error.what());
}

}  // namespace conclave

#include "tools/sweep/statistics/verdict_metrics.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <vector>

#include "simulator/run/results/verdicts/run_verdict.hpp"
#include "simulator/scenario/expectations/expect.hpp"

namespace conclave {

bool is_verdict_metric(const std::string& path) {
  return path == "verdict" || path == "expectations" || path.starts_with("checks.") ||
         path.starts_with("expectations.");
}

std::optional<double> verdict_metric(const nlohmann::json& results, const std::string& path) {
  if (path == "verdict") return results.at("verdict") == "pass" ? 1 : 0;

  const std::string list = path.substr(0, path.find('.'));
  std::optional<double> value;
  if (!results.contains(list)) return value;
  for (const nlohmann::json& entry : results.at(list)) {
    if (path != list && entry.at("name") != path.substr(list.size() + 1)) continue;
    const bool holds = list == "checks" ? entry.at("verdict") == "pass" : entry.at("met").get<bool>();
    value = holds ? value.value_or(1) : 0;
  }
  return value;
}

std::optional<ResultAbsence> absence_of_verdict_metric(const std::string& path, const Scenario& scenario) {
  std::vector<std::string> expected;
  const Expect expect = expect_in(scenario.resolved).value_or(Expect());
  if (expect.passes) expected.emplace_back("verdict");
  for (const ExpectedCheck& check : expect.checks) expected.push_back("checks." + check.name);
  for (const ExpectedValue& value : expect.values) expected.push_back(std::string(kValueExpectation) + value.path);
  if (expect.warnings) expected.emplace_back("warnings");

  std::vector<std::string> paths{"verdict"};
  for (const auto& check : scenario.checks) paths.push_back("checks." + check.name);
  if (scenario.strict) paths.emplace_back("checks.strict");
  if (!expected.empty()) paths.emplace_back("expectations");
  for (const std::string& name : expected) paths.push_back("expectations." + name);

  if (contains(paths, path)) return std::nullopt;
  return ResultAbsence{
      fmt::format("the scenario has no such {}", path.starts_with("checks") ? "check" : "statement in `expect`"),
      suggestion(path, paths)};
}

}  // namespace conclave

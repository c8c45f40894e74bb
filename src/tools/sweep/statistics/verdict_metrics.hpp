// Metrics that are 1 or 0, so that their mean is a share of the runs:
//
//   verdict               the run passes
//   checks.NAME           every check of that name passes
//   expectations          the run meets all of the scenario's `expect`
//   expectations.NAME     it meets one statement, such as `values.performance.latency_ns.p99`
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "simulator/scenario/expectations/known_results.hpp"

namespace conclave {

bool is_verdict_metric(const std::string& path);
/// Returns nothing if the results have no such check or expectation.
std::optional<double> verdict_metric(const nlohmann::json& results, const std::string& path);
/// Why the scenario's runs lack the metric; nothing if they have it.
std::optional<ResultAbsence> absence_of_verdict_metric(const std::string& path, const Scenario& scenario);

}  // namespace conclave

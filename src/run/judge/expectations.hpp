// Compares a run with its scenario's section `expect`.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "run/results/report.hpp"

namespace conclave {

/// One result for each statement of the report's `expect`; none for an interrupted run. `results` is the object of
/// `conclave run --json`, and is read only if `expect` has values.
std::vector<ExpectationResult> judge_expectations(const Report& report, const nlohmann::json& results);

}  // namespace conclave

// Compares a run with its scenario's section `expect`.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/run/results/report.hpp"

namespace conclave {

/// One result for each statement of the report's `expect`; none for an interrupted run. `results` is the object of
/// `conclave run --json`, and is read only if `expect` has values.
std::vector<ExpectationResult> judge_expectations(const Report& report, const nlohmann::json& results);

/// The statements of `expect` that a run of `conclave run` must meet.
enum class RequiredExpectations : std::uint8_t { none, values, all };

/// Returns the problems of the required statements in one line, which is empty if all are met.
std::string missed_text(const std::vector<ExpectationResult>& expectations, RequiredExpectations required);

/// True if a run has only missed its `expect`. On another seed than the stated one, only `run --strict` fails on that.
bool fails_only_expectations(const RunVerdict& verdict);

/// Returns the values of `expect` that a measurement misses. A value that names no measurement is not among them.
std::vector<ExpectedValue> missed_measurements(const FinishedRun& run, const Measurements& measurements);

/// False if no value of `expect` reads the member of the results that has this path.
bool has_value_within(const Expect& expect, std::string_view member);

}  // namespace conclave

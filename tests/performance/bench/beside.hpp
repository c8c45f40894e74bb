// Measures another `conclave` program, such as the last release, beside this one.
//
// A shared machine changes its speed by far more than the 5% that matter here. So both programs run the same case at
// the same time on one core, where the kernel lets them take turns every few milliseconds, and their CPU times count.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "performance/bench/bench.hpp"

namespace conclave::bench {

/// Prints a line for each case that a target is about, and appends it to `lines`. False if one could not be measured.
bool measure_beside(const std::string& other, const std::vector<Row>& rows, nlohmann::ordered_json& lines);

}  // namespace conclave::bench

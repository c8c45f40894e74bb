// The output that `explore` and `shrink` share.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tools/explorer/shrinking/exact_counterexample.hpp"

namespace conclave {

/// The keys of `--json` that describe a counterexample in the file `out`.
nlohmann::ordered_json failure_json(const FailingScenario& failing, const std::string& out);
/// Prints the verdict, each fault with its explanation, the remarks, the robustness and the command that reproduces it.
void print_failure(const FailingScenario& failing, const std::vector<std::string>& remarks, const std::string& out);

}  // namespace conclave

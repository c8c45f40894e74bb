// The result of a cause test in words, for the console and the report.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace conclave {

/// Each line is a label, a colon and a clause: `necessary: crash of replica[0] at 1 s (faults[0])`.
std::vector<std::string> cause_summary(const nlohmann::ordered_json& test);

}  // namespace conclave

// The result of a cause test in words, for the console and the report.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

namespace conclave {

struct CauseTestLine {
  std::string label;
  std::string clause;
  std::optional<std::string> verdict{};  ///< It quotes the verdict of the run without faults.

  /// An example is `necessary: crash of replica[0] at 1 s (faults[0])`.
  std::string sentence() const { return label + ": " + clause + (verdict ? ": " + *verdict : ""); }
};

/// Takes CauseTest::findings.
std::vector<CauseTestLine> cause_summary(const nlohmann::ordered_json& test);

}  // namespace conclave

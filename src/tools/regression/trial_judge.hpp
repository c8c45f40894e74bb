// Decides whether the runs of one scenario pass their test, and what `--update` may record of them.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "tools/regression/test_suite.hpp"

namespace conclave {

struct TrialJudgement {
  std::string failure{};                ///< empty if the test passes
  std::string change{};                 ///< how the run of a passing test differs from its record
  std::optional<Expectation> record{};  ///< the record for `--update`; nothing if the old one must stay
  std::vector<FigureChange> figures{};
  std::vector<std::string> warnings{};  ///< warnings about the test, not about its runs
  std::vector<FailedSeed> failed_seeds{};
};

/// `recorded` is the content of expected.txt in the scenario's folder.
TrialJudgement judge_trial(const std::filesystem::path& scenario, const Trial& trial, const Expectations& recorded,
                           const SuiteOptions& options);

/// Whether the trial fails because it differs from its record. Requires a trial with a result.
bool misses_record(const std::filesystem::path& scenario, const Trial& trial, const Expectations& recorded,
                   const SuiteOptions& options);

}  // namespace conclave

// Decides whether the runs of one scenario pass their test, and what `--update` may record of them.
//
// A record has the file name, the verdict, the fingerprint and the decision fingerprint, which lets a failure say that
// only the timing has changed. Comments above it name the passed, failed and untested checks, the figures, and the
// release that recorded it. A difference from the record of another release says so, and still fails. A passing run
// shows its notes, and the warnings that `expect` does not state.
//
//   - Each further seed of `--seeds` must meet `expect`, and pass the checks that the scenario's own seed passes.
//   - If `expect` does not state a failure, `--update` keeps any old record, also for a new or renamed scenario. If
//     `expect.checks` names one failing check, it must name them all. A failure that only an earlier release's record
//     accepts passes with a warning.
//   - In a folder without `expected.txt`, a scenario with `expect` is tested by that section alone, and must pass
//     unless the section says otherwise. `verdict: fail` then accepts any violation, with a warning. Under `--strict`,
//     a `verdict: fail` that names no check accepts only warnings and untested checks.
//   - So that a broken checker is not taken for the expected failure, a Python checker's exception counts as one only
//     if it is a failed `assert`, or if `says` names it.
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

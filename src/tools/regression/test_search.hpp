// The search of a test whose scenario has the section `explore`.
//
// The search runs once for any `--seeds`, has the same result for any `--jobs`, and needs neither `expect` nor
// `expected.txt`. `schedules` and `step_seconds` bound it, and `--time-limit` does not. A warning of the search fails
// the test only if the section has `strict: true`; the flag `--strict` only adds the checks of Python code. After a
// failure, `--update` keeps the old record.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace conclave {

struct SuiteOptions;

struct TestSearch {
  std::uint64_t schedules = 0;   ///< 0 if the search ended with a crash or an error
  std::string failure{};         ///< empty if it passed; the first line sums it up
  std::string check{};           ///< the check that is violated, if any
  std::string counterexample{};  ///< the saved file, if any
  std::vector<std::string> warnings{};
  std::vector<std::pair<std::string, std::string>> not_tried{};  ///< see faults_not_tried(); empty after a finding
  double wall_time_s = 0;
  auto members() { return std::tie(schedules, failure, check, counterexample, warnings, not_tried); }
};

bool asks_for_search(const std::filesystem::path& scenario);

/// Searches in a child process. Requires asks_for_search(). A violation goes to the standard error before it is
/// shrunk. After an interrupt, the result means nothing unless it has a counterexample.
TestSearch search_as_test(const std::filesystem::path& scenario, const SuiteOptions& options);

}  // namespace conclave

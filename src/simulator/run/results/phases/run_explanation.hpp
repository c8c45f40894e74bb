// The fourth phase of a run's results: its causes and its advice. They change no check and no figure.
#pragma once

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "core/results/run_cause.hpp"

namespace conclave {

/// The result of run/causes/cause_tester.hpp.
struct CauseTest {
  nlohmann::ordered_json findings{};         ///< the object `cause_test` of the results, without its sentences
  std::vector<RunCause::Fault> ruled_out{};  ///< The observed causes about these faults are misleading.

  bool supersedes(const RunCause& cause) const { return std::ranges::count(ruled_out, cause.fault) > 0; }
};

struct RunExplanation {
  RunCauses causes{};                      ///< The evidence of why work is undone or late, with the most telling first.
  std::optional<CauseTest> cause_test{};   ///< Only a failed run that is recorded can have one.
  std::vector<std::string> long_timers{};  ///< the derived timers far above their base values, in words
  Advisories advisories{};
};

}  // namespace conclave

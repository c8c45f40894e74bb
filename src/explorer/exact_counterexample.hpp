// The last stage of `explore` and `shrink`: makes a counterexample exact, explains it, and tests how robust it is.
// Each part runs in a child process, so this process must have no SimGrid engine.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "explorer/no_return.hpp"
#include "explorer/search_control.hpp"

namespace conclave {

struct ExactOptions {
  bool may_lengthen = true;        ///< see shrink_exactly()
  const FaultList* own = nullptr;  ///< if set, a complete result gets its point of no return; see there
  Duration time_limit;             ///< of wall-clock time, after which it returns the best case so far
};

struct ExactCounterexample {
  FaultCase failing;
  std::string detail;
  Duration stop_at{};          ///< see Judgement
  std::optional<Time> cut_at;  ///< likewise
  bool complete = false;       ///< no limit ended the shrinking
  std::vector<std::string> causes;
  std::optional<NoReturn> no_return;
};

/// Returns nothing if the case does not fail without the timed engine, or if a trial crashes.
std::optional<ExactCounterexample> make_exact(const TrialSubject& subject, const FaultCase& failing,
                                              const ExactOptions& options, const SearchControl& control);

/// Runs the scenario on the timed engine with 2 other seeds, and with 1% more and 1% less latency. Returns
/// `other_seeds` and `other_latencies`: whether the check failed in both runs, or null if that was not tried. The
/// latencies of a platform file are not changed. `text` is loaded as if it stood in `file`.
nlohmann::ordered_json test_robustness(const std::string& text, const std::string& file, const std::string& check,
                                       Duration time_limit);

/// The result of test_robustness() in words.
std::string robustness_text(const nlohmann::ordered_json& held);

}  // namespace conclave

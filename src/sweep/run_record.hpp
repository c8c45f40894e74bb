// One run of a sweep and what came of it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace conclave {

/// How a run ended: `ok` has results, whatever its verdict; the others have a reason.
inline constexpr std::string_view kRunOk = "ok";
inline constexpr std::string_view kRunRefused = "refused";     ///< the scenario with these values is no valid one
inline constexpr std::string_view kRunCrashed = "crashed";     ///< a signal, or a fault of Conclave's own
inline constexpr std::string_view kRunTimedOut = "timed out";  ///< killed at the time limit
inline constexpr std::string_view kRunOutOfMemory = "out of memory";  ///< killed at the memory limit

struct Metric {
  std::string name;
  std::string unit;
  double value = 0;
  bool operator==(const Metric&) const = default;
};

struct FailedCheck {
  std::string name;
  std::string detail;
  std::string reworded{};  ///< see Verdict; earlier versions stored none
  const std::string& message() const { return reworded.empty() ? detail : reworded; }
  bool operator==(const FailedCheck&) const = default;
};

/// A file that a run used and that is not part of its campaign's identity, such as a module that a program imported.
struct RunInput {
  std::string path;  ///< relative to the scenario's folder
  std::string hash;
  bool operator==(const RunInput&) const = default;
};

struct RunRecord {
  std::string key;        ///< names the run: hash of its sweep's scenario, its point and its seed
  std::size_t point = 0;  ///< its number within the sweep, from 0
  std::uint64_t seed = 0;
  std::string status;
  std::string reason;   ///< of a run without results
  std::string verdict;  ///< "pass" or "fail"
  std::string fingerprint;
  std::string decisions_fingerprint;
  std::vector<Metric> metrics;
  double wall_time_s = 0;  ///< differs from run to run: left out of exports unless asked for
  std::string host;
  /// Hash of all that the results hang on, as the run had it: equal for runs of equal results, however their sweeps say
  /// it. Empty without results.
  std::string resolved;
  std::vector<FailedCheck> failed_checks{};  ///< empty, even if the verdict is "fail", in runs of plan revision 1
  std::vector<std::string> warnings{};
  std::vector<RunInput> inputs{};  ///< the run is valid only while these files have these hashes
  std::vector<std::string> notes{};
  /// See trace/stored_results.hpp. Only a new run and Store::with_whole_results() have them; journals do not.
  std::string packed_results{};
  std::string results_key{};  ///< see results_key()
  /// The kinds and values of `warnings` and `notes`, as JSON (run/advisory_json.hpp). Earlier versions stored none.
  std::string advisories{};

  bool ok() const { return status == kRunOk; }
};

/// For example `agreement, progress`.
inline std::string failed_check_names(const RunRecord& run) {
  std::string names;
  for (const FailedCheck& check : run.failed_checks) names += (names.empty() ? "" : ", ") + check.name;
  return names;
}

}  // namespace conclave

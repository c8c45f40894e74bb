// One run of a sweep and what came of it.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "simulator/run/results/verdicts/run_verdict.hpp"

namespace conclave {

/// How a run ended: `ok` has results, whatever its verdict; the others have a reason.
inline constexpr std::string_view kRunOk = "ok";
inline constexpr std::string_view kRunRefused = "refused";     ///< the scenario with these values is no valid one
inline constexpr std::string_view kRunCrashed = "crashed";     ///< a signal, or a fault of Conclave's own
inline constexpr std::string_view kRunTimedOut = "timed out";  ///< killed at the time limit
inline constexpr std::string_view kRunOutOfMemory = "out of memory";  ///< killed at the memory limit
inline constexpr std::string_view kRunMachineFault = "machine fault";  ///< a full disk or the like; see MachineFault

struct Metric {
  std::string name;
  std::string unit;
  double value = 0;
  bool operator==(const Metric&) const = default;
  auto members() { return std::tie(name, unit, value); }
};

/// A file that a run used and that is not part of its campaign's identity, such as a module that a program imported.
/// For Python code, it is a question with its answer, or a file that the run has changed; see RunInputs.
struct RunInput {
  std::string path;  ///< relative to the scenario's folder, or absolute
  std::string hash;
  bool operator==(const RunInput&) const = default;
  auto members() { return std::tie(path, hash); }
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
  std::vector<CheckVerdict> failed_checks{};  ///< empty, even if the verdict is "fail", in runs of plan revision 1
  std::vector<std::string> warnings{};
  std::vector<RunInput> inputs{};  ///< the run is valid only while these files have these hashes
  std::vector<std::string> notes{};
  /// See trace/results/stored_results.hpp. A Store gives them only in with_whole_results(); older journals lack them.
  std::string packed_results{};
  std::string results_key{};  ///< see results_key()
  /// The kinds and values of `warnings` and `notes`, as advisories_json() writes them. Earlier versions stored none.
  std::string advisories{};
  std::vector<ExpectationResult> missed_expectations{};  ///< earlier versions stored none
  /// The text of PointSettings. Only the first repetition of a point has it, and earlier versions stored none.
  std::string settings{};
  /// The RunHistograms::text() of the metrics that are percentiles. Versions up to 0.14 stored none.
  std::string histograms{};
  /// True if `performance.saturated` is false, and neither true nor null. Versions up to 0.15 did not store it.
  bool has_kept_up = false;

  bool ok() const { return status == kRunOk; }
};

/// A stored text has no line ends, because tables show it.
std::string table_line(std::string text);

/// Sets the status, the fingerprints, the failed checks, the texts of the advisories and the missed expectations.
void store_verdict(const RunVerdict& verdict, RunRecord& run);
/// The reverse. It lacks the checks that hold and the expectations that are met.
RunVerdict stored_verdict(const RunRecord& run);
/// A failed check as a database or journal lists it. Earlier versions did not store which checks are vacuous, so its
/// text decides here, and the reader then applies the stored states.
CheckVerdict stored_failure(std::string name, std::string detail);

/// For example `agreement, progress`.
inline std::string failed_check_names(const RunRecord& run) {
  std::string names;
  for (const CheckVerdict& check : run.failed_checks) names += (names.empty() ? "" : ", ") + check.name;
  return names;
}

}  // namespace conclave

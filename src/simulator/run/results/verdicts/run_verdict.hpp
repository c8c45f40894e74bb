// The result of one run, as every command receives it. Commands select from it and print; they do not classify.
//
// Verdicts, warnings and notes have a kind and values, and no code searches their texts.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "core/advisory.hpp"
#include "core/ids.hpp"

namespace conclave {

/// The states are ordered from best to worst. A check is `vacuous` if it fails only because it had no case to examine.
enum class CheckState : std::uint8_t { holds, vacuous, violated };
/// Returns the name that the results use.
std::string_view name_of(CheckState state);
/// Takes an entry of `checks` in stored results. Earlier releases wrote no `state`, so it is derived there.
CheckState stored_check_state(const nlohmann::ordered_json& check);

/// Begins the stored text of some vacuous checks.
inline constexpr std::string_view kVacuousPrefix = "nothing was judged: ";

struct CheckVerdict {
  std::string name;
  std::string detail;  ///< as the results store it, and as users match it
  CheckState state = CheckState::violated;
  std::string kind{};
  // The subject of a failure, without the numbers of its events, which differ from run to run.
  std::vector<AgentId> agents{};
  std::vector<std::pair<std::string, std::uint64_t>> things{};

  /// The verdict's text for people.
  std::string text() const;
  /// Returns text(), after "untested: " if the check is vacuous.
  std::string shown() const;

  bool operator==(const CheckVerdict&) const = default;
  auto members() { return std::tie(name, detail, state, kind, agents, things); }
};

enum class AdvisoryLevel : std::uint8_t { warning, note };
std::string_view name_of(AdvisoryLevel level);

/// A warning or note of a run.
struct RunAdvisory {
  AdvisoryLevel level = AdvisoryLevel::warning;
  std::string kind;
  std::string text;
  /// The key under which it is counted over many runs: its kind and the values that are texts, as in `incomplete_work
  /// requests`. Different texts of one level have different topics within a run.
  std::string topic;

  auto members() { return std::tie(level, kind, text, topic); }
};

/// Appends an advisory, and gives it its topic.
void add_advisory(std::vector<RunAdvisory>& list, AdvisoryLevel level, const Advisory& advisory);
/// The warnings, and then the notes.
std::vector<RunAdvisory> listed_advisories(const std::vector<Advisory>& warnings, const std::vector<Advisory>& notes);

/// One statement of the scenario's `expect`.
struct ExpectationResult {
  std::string name;                   ///< `verdict`, `checks.NAME`, `values.PATH`, `warnings` or `exceptions`
  std::vector<std::string> problems;  ///< empty if it is met

  bool met() const { return problems.empty(); }
  /// The problems in one line.
  std::string detail() const;
  auto members() { return std::tie(name, problems); }
};
inline constexpr std::string_view kValueExpectation = "values.";

/// The check with which `conclave run` reports missed values.
inline constexpr std::string_view kExpectCheck = "expect";
/// The problems of the entries of `expect.values` in one line, which is empty if all are met.
std::string missed_values_text(const std::vector<ExpectationResult>& expectations);

/// A run passes, fails, or has no result for one of the other reasons.
enum class RunStatus : std::uint8_t {
  passed,
  failed,
  invalid,
  crashed,
  timed_out,
  out_of_memory,
  interrupted,
  machine_fault
};
/// Returns a name such as "timed out".
std::string_view name_of(RunStatus status);

struct RunVerdict {
  RunStatus status = RunStatus::interrupted;
  std::string reason{};  ///< why there is no result
  std::uint64_t seed = 0;
  std::string fingerprint{};
  std::string decisions_fingerprint{};
  std::vector<CheckVerdict> checks{};  ///< in the scenario's order; a run that was stopped early has them too
  std::vector<RunAdvisory> advisories{};
  std::vector<ExpectationResult> expectations{};
  std::vector<std::string> drawn{};  ///< the faults that a swarm has sampled
  std::uint64_t idle_drawn = 0;      ///< how many of them never triggered

  bool has_result() const { return status == RunStatus::passed || status == RunStatus::failed; }
  /// The checks that do not hold. Violations come first, because a vacuous check is usually their consequence.
  std::vector<CheckVerdict> failures() const;
  /// The first violated check of this name, or null.
  const CheckVerdict* violation_of(std::string_view check) const;
  std::vector<ExpectationResult> missed_expectations() const;
  bool has_advisory(AdvisoryLevel level, std::string_view kind) const;

  auto members() {
    return std::tie(status, reason, seed, fingerprint, decisions_fingerprint, checks, advisories, expectations, drawn,
                    idle_drawn);
  }
};

// Lists for the JSON output of commands.
nlohmann::ordered_json checks_json(const std::vector<CheckVerdict>& checks);
nlohmann::ordered_json expectations_json(const std::vector<ExpectationResult>& expectations);

}  // namespace conclave

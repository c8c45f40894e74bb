// What a run leaves behind: the JSON object of `run --json`, the files of the run folder, the summary on the console.
#pragma once

#include <filesystem>
#include <iosfwd>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/run/results/phases/finished_run.hpp"
#include "simulator/run/results/phases/measurements.hpp"
#include "simulator/run/results/phases/run_explanation.hpp"
#include "simulator/run/results/phases/run_provenance.hpp"
#include "simulator/run/results/phases/verdicts.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

inline constexpr std::string_view kOutcomeFile = "outcome.json";

/// A finished run with the results of its later phases.
struct Report : FinishedRun {
  Verdicts verdicts{};
  Measurements measurements{};
  RunExplanation explanation{};
  RunProvenance provenance{};
  Advisories amendments{};  ///< These come from `strict`, from storing the run, and from the command.
  std::vector<ExpectationResult> expectations{};  ///< see run/judge/expectations.hpp; no part of the run folder

  /// What makes the verdict say less than it seems to, in the order of the phases. The engine's are not included.
  std::vector<Advisory> warnings() const;
  /// warnings(), and then those of the engine.
  std::vector<Advisory> all_warnings() const;
  /// Advice that does not make the result misleading, in the order of the phases.
  std::vector<Advisory> notes() const;
  bool passed() const { return verdicts.passed(); }
  /// "pass", "fail" or "interrupted".
  std::string verdict() const;
};

CheckVerdict verdict_of(const CheckResult& check);
RunVerdict verdict_of(const Report& report);

/// The object of `conclave run --json`, a contract with scripts.
nlohmann::ordered_json report_value(const Report& report);

/// Prints that object as a line, for a run that has streamed its `outcome` to a file. Throws OutputError.
void print_streamed_report(const Report& report, std::istream& outcome, Output& out);

/// Returns the members of that object that are measurements. It may leave out those that no value of `expect` names.
nlohmann::ordered_json expected_figures_value(const FinishedRun& run, const Measurements& measurements);

/// Members of the trace's first line that tell which run it is.
std::string trace_header(const Scenario& scenario, const RunPlan& plan);

/// Writes scenario.yaml and the copies of its inputs, and adds the notes about them. Throws OutputError.
RunProvenance write_inputs(const Scenario& scenario, const Value& resolved, const RunFolder& folder,
                           bool copies_data, Advisories& advisories);

/// Writes outcome.json, for a run that has not streamed it. Throws OutputError.
void write_outcome(const Report& report, const RunFolder& folder);

/// Writes metrics.json, verdict.json and the optional files. They hold nothing that differs between equal runs.
/// `folder_only` has further members of verdict.json. Throws OutputError.
void write_results(const Report& report, const nlohmann::ordered_json& folder_only, const RunFolder& folder);

/// Writes a text and the end of its last line. Throws OutputError.
void write_file(const std::filesystem::path& path, std::string_view text);

}  // namespace conclave

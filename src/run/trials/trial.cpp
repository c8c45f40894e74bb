#include "run/trials/trial.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "process/setup_error.hpp"
#include "run/judge/expectations.hpp"

namespace conclave {

RunVerdict run_trial(const Scenario& scenario, TrialOptions options) try {
  Run run(scenario);
  Recording& recording = options.recording;
  if (recording.folder.empty() && !options.results) recording.detail.omit_unread();
  Report report = recording.folder.empty() ? judge_run(scenario, run, std::move(options.run), recording.detail)
                                           : record_run(scenario, run, recording, std::move(options.run));
  nlohmann::json own_results;
  nlohmann::json& results = options.results ? *options.results : own_results;
  if (options.results || !report.expect.values.empty()) results = report_value(report);
  report.expectations = judge_expectations(report, results);
  if (options.results && !report.expectations.empty()) results["expectations"] = expectations_json(report.expectations);
  return verdict_of(report);
} catch (const SetupError& error) {
  return {RunStatus::invalid, fmt::format("{}: error: {}", scenario.file.string(), error.what())};
} catch (const PlatformError& error) {
  return {RunStatus::invalid, fmt::format("{}: error: platform: {}", scenario.file.string(), error.what())};
}

RunVerdict run_trial(const Loaded& loaded, TrialOptions options) {
  if (!loaded.scenario) return {RunStatus::invalid, loaded.errors.substr(0, loaded.errors.find_last_not_of('\n') + 1)};
  return run_trial(*loaded.scenario, std::move(options));
}

RunVerdict missing_verdict(const JobResult& ended) {
  if (ended.timed_out) return {RunStatus::timed_out, "killed at the time limit"};
  if (ended.out_of_memory) return {RunStatus::out_of_memory, "killed at the memory limit"};
  return {RunStatus::crashed, ended.crash.empty() ? "it ended without a result" : ended.crash};
}

}  // namespace conclave

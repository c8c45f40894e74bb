#include "simulator/run/trials/trial.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "core/machine_fault.hpp"
#include "simulator/process/setup_error.hpp"
#include "simulator/run/judge/expectations.hpp"

namespace conclave {

namespace {

RunVerdict judge_trial_run(PreparedRun& run, TrialOptions options) {
  if (options.inspect) options.inspect(run);
  RunRequest& request = options.request;
  if (!request.recording && !options.results) request.detail.omit_unread();
  Report report = perform_run(run, std::move(request));

  nlohmann::json own_results;
  nlohmann::json& results = options.results ? *options.results : own_results;
  if (options.results || !report.expect.values.empty()) results = report_value(report);
  report.expectations = judge_expectations(report, results);
  if (options.results && !report.expectations.empty()) results["expectations"] = expectations_json(report.expectations);
  return verdict_of(report);
}

/// Returns what `judge` returns for the scenario's run, or the reason why it cannot run here.
template <class Judge>
RunVerdict with_trial_run(const Scenario& scenario, const Judge& judge) try {
  PreparedRun run(scenario);
  return judge(run);
} catch (const MachineFault& error) {
  return {RunStatus::machine_fault, error.what()};
} catch (const SetupError& error) {
  return {RunStatus::invalid, fmt::format("{}: error: {}", scenario.file.string(), error.what())};
} catch (const PlatformError& error) {
  return {RunStatus::invalid, fmt::format("{}: error: platform: {}", scenario.file.string(), error.what())};
}

}  // namespace

RunVerdict run_trial(const Scenario& scenario, TrialOptions options) {
  return with_trial_run(scenario, [&](PreparedRun& run) { return judge_trial_run(run, std::move(options)); });
}

TrialResult<std::uint64_t> run_limited_trial(const Scenario& scenario, std::uint64_t events_most) {
  constexpr std::size_t kAgentsCountedPerPoll = 256;  // on average, because a poll can follow very few events
  const std::size_t polls_per_count = 1 + scenario.roster.size() / kAgentsCountedPerPoll;
  std::uint64_t events = 0;
  RunVerdict verdict = with_trial_run(scenario, [&](PreparedRun& run) {
    std::size_t polls = 0;
    const auto is_over_limit = [&](Time) {
      return ++polls % polls_per_count == 0 && run.weighted_events() > events_most;
    };
    RunVerdict judged = judge_trial_run(run, {.request = {.options = {.observers = {}, .poll = is_over_limit}}});
    events = run.weighted_events();
    return judged;
  });
  return {std::move(verdict), events};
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

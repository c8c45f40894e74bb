// A trial is one run of a scenario in a child process. It passes, fails, or has no result.
//
//   in the child:   return trial_output(run_trial(load_scenario(file, overrides)));
//   in the parent:  const RunVerdict verdict = read_trial(ended).verdict;
//
// Every command reads the same RunVerdict, so that no two of them can classify a run differently. A child that returns
// nothing gets a status of its own, and is never taken for a pass. The verdict is a type, and not the run's JSON,
// because a sweep of tiny runs would otherwise parse each result twice. A command that needs figures gets that JSON
// beside it.
//
// The executions of a search cannot use run_trial(), because they share one engine and keep no work ledger. They have
// the same checkers and sources of warnings, and lack only the advisories about work and the platform.
#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <tuple>
#include <utility>

#include "simulator/process/jobs.hpp"
#include "simulator/process/transfer.hpp"
#include "simulator/run/judge/judged_run.hpp"
#include "simulator/run/results/verdicts/run_verdict.hpp"

namespace conclave {

struct TrialOptions {
  RunRequest request{};
  nlohmann::json* results = nullptr;                  ///< borrowed; gets the object of `conclave run --json`
  std::function<void(const PreparedRun&)> inspect{};  ///< It is called when the run is built, before its start.
};

/// Runs the scenario, and judges its checks and its expectations. Creates the process's SimGrid engine.
RunVerdict run_trial(const Scenario& scenario, TrialOptions options = {});
/// In this overload, a scenario that could not be loaded is `invalid`.
RunVerdict run_trial(const Loaded& loaded, TrialOptions options = {});

/// `Figures` is what a command needs beside the verdict; see process/transfer.hpp.
template <class Figures>
struct TrialResult {
  RunVerdict verdict{};
  Figures figures{};
  auto members() { return std::tie(verdict, figures); }
};

/// A trial whose figure is PreparedRun::weighted_events(). It is interrupted soon after that number exceeds
/// `events_most`.
TrialResult<std::uint64_t> run_limited_trial(const Scenario& scenario, std::uint64_t events_most);

/// Returns the output of the child's job.
template <class Figures = char>
std::string trial_output(RunVerdict verdict, Figures figures = {}) {
  return to_transferred(TrialResult<Figures>{std::move(verdict), std::move(figures)});
}

/// Tells why a child process has returned no verdict.
RunVerdict missing_verdict(const JobResult& ended);

template <class Figures = char>
TrialResult<Figures> read_trial(const JobResult& ended) {
  TrialResult<Figures> result;
  if (!ended.timed_out && !ended.out_of_memory && read_transferred(ended.output, result)) return result;
  return {missing_verdict(ended), {}};
}

}  // namespace conclave

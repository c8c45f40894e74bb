#include "tools/explorer/shrinking/exact_counterexample.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "simulator/run/trials/trial.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "tools/explorer/shrinking/exact_shrinking.hpp"
#include "tools/explorer/shrinking/fault_causes.hpp"

namespace conclave {

namespace {

/// How long the child has to return its best case.
constexpr Duration kExactGrace = std::chrono::seconds(1);

Duration time_when_over(FaultTrials& trials, const FaultCase& failing, const ExecutionLog& log) {
  Time over(trials.failed_by(failing));
  for (std::size_t i = 0; i < failing.faults.size(); i++) {
    const Time begins = first_effect(failing.faults, i, log, trials.scenario().roster);
    over = std::max(over, end_of_fault(failing.faults[i], begins).value_or(over));
  }
  return std::chrono::ceil<std::chrono::milliseconds>(over - kStartOfRun);
}

/// Copies the judgement's failure into the counterexample. Returns nothing if the judgement has none.
std::optional<ExactCounterexample> with_judgement(ExactCounterexample exact, const Judgement& judgement) {
  if (!judgement.failure) return std::nullopt;
  exact.detail = judgement.failure->verdict.detail;
  exact.stop_at = judgement.stop_at;
  exact.cut_at = judgement.cut_at;
  return exact;
}

/// Runs in a child process. If agents poll or send heartbeats, extended executions would be most of the cost. So the
/// case is first shrunk without them, and again with them only if its work then turns out to be merely late.
std::optional<ExactCounterexample> shrunk_case(const TrialSubject& subject, const FaultCase& failing,
                                               const ExactOptions& options, const SearchControl& control,
                                               double ends_s) {
  FaultTrials trials(subject,
                     [&] { return control.should_stop(kShrinkGraceSeconds) || control.elapsed_s() >= ends_s; });
  ExactCounterexample exact{failing};

  try {
    if (!trials.establish(failing).failure) return std::nullopt;
    const bool deferred = trials.defer_extensions(failing);
    exact.complete = shrink_exactly(trials, exact.failing, options.model);
    if (deferred && !trials.establish(exact.failing).failure) {
      exact.failing = failing;
      trials.establish(failing);
      exact.complete = shrink_exactly(trials, exact.failing, options.model);
    }
  } catch (const ExecutionStopped&) {
    exact.complete = false;
  }
  return with_judgement(std::move(exact), trials.judgement());
}

/// Runs in another child process, so that a crash or a limit here does not cost the shrunk case.
std::optional<ExactCounterexample> explained_case(const TrialSubject& subject, ExactCounterexample exact,
                                                  const ExactOptions& options, const SearchControl& control,
                                                  double ends_s) {
  double grace_s = kExplainGraceSeconds;
  FaultTrials trials(subject, [&] { return control.should_stop(grace_s) || control.elapsed_s() >= ends_s; });

  try {
    if (!trials.establish(exact.failing).failure) return std::nullopt;
    const auto log = trials.log(exact.failing);
    for (std::size_t i = 0; i < exact.failing.faults.size(); i++)
      exact.random |= log->effects_of(i) && log->effects_of(i)->random;

    exact.causes = explain_faults(trials, exact.failing);
    if (trials.in_search() && trials.is_final()) exact.over_at = time_when_over(trials, exact.failing, *log);

    grace_s = kNoReturnGraceSeconds;
    if (options.own && exact.complete) exact.no_return = point_of_no_return(trials, exact.failing, *options.own);
  } catch (const ExecutionStopped&) {
    // The parts that are complete are returned.
  }
  return with_judgement(std::move(exact), trials.judgement());
}

/// Returns false for a platform file.
bool scale_latencies(Platform& platform, std::int64_t percent) {
  const auto scale = [percent](Duration& latency) { latency += latency * percent / 100; };
  if (auto* star = std::get_if<StarPlatform>(&platform)) scale(star->latency);
  if (auto* cluster = std::get_if<ClusterPlatform>(&platform)) {
    scale(cluster->latency);
    scale(cluster->uplink_latency);
  }
  if (auto* regions = std::get_if<RegionsPlatform>(&platform))
    for (std::vector<Duration>& row : regions->round_trips) std::ranges::for_each(row, scale);
  return !std::holds_alternative<PlatformFile>(platform);
}

/// Runs in a child process.
std::optional<bool> fails_perturbed(const FailingScenario& failing, const std::string& file, std::uint64_t seed_step,
                                    std::int64_t latency_percent) {
  const std::string text = write_yaml(failing.document);
  Loaded loaded = load_scenario_text(text, file);
  if (loaded.scenario && seed_step > 0)
    loaded = load_scenario_text(text, file, {.set = {}, .seed = loaded.scenario->seed + seed_step});
  if (!loaded.scenario) return std::nullopt;

  Scenario& scenario = *loaded.scenario;
  if (latency_percent != 0 && !scale_latencies(scenario.platform, latency_percent)) return std::nullopt;
  scenario.crypto.signatures = SignatureScheme::modelled;
  const RunVerdict verdict = run_trial(scenario);
  if (!verdict.has_result()) return std::nullopt;
  return verdict.violation_of(failing.check) != nullptr;
}

}  // namespace

std::optional<ExactCounterexample> make_exact(const TrialSubject& subject, const FaultCase& failing,
                                              const ExactOptions& options, const SearchControl& control) {
  const double ends_s = control.elapsed_s() + seconds(options.time_limit);
  const auto in_child = [&](const auto& job) {
    return control.try_in_child(job, kExplainGraceSeconds + seconds(kExactGrace), options.time_limit + kExactGrace);
  };

  const auto shrunk = in_child([&] { return shrunk_case(subject, failing, options, control, ends_s); });
  if (!shrunk) return std::nullopt;
  return in_child([&] { return explained_case(subject, *shrunk, options, control, ends_s); }).value_or(*shrunk);
}

Robustness test_robustness(const FailingScenario& failing, const std::string& file, const SearchControl& control,
                           Duration time_limit) {
  const auto fails = [&](std::uint64_t seed_step, std::int64_t latency_percent) {
    return control.try_in_child([&] { return fails_perturbed(failing, file, seed_step, latency_percent); },
                                kConfirmGraceSeconds, time_limit);
  };
  const std::optional<bool> next_seed = fails(1, 0), slower = fails(0, 1);
  return {next_seed == true ? fails(2, 0) : next_seed, slower == true ? fails(0, -1) : slower};
}

}  // namespace conclave

#include "simulator/engine/run.hpp"

#include "simulator/engine/agents/late_starts.hpp"
#include "simulator/engine/ending/pausing_executor.hpp"
#include "simulator/engine/exact.hpp"
#include "simulator/engine/network/link_rate_reader.hpp"
#include "simulator/engine/network/scheduled_cuts.hpp"
#include "simulator/engine/network/usage.hpp"
#include "simulator/engine/platform/unshared_world.hpp"
#include "simulator/engine/platform/world.hpp"
#include "simulator/engine/run_parts.hpp"
#include "simulator/engine/setup/build.hpp"
#include "simulator/engine/steps/step_recorder.hpp"

namespace conclave {

namespace {

/// The caller's poll, which also passes shrunk interests on to the stream, and limits the log of steps.
Poll poll_of(const RunOptions& options, Simulation& simulation) {
  if (!options.interests_shrunk && !simulation.meters.step_recorder) return options.poll;
  return [&options, &simulation](Time now) {
    if (simulation.meters.step_recorder) simulation.meters.step_recorder->enforce_limit();
    if (options.interests_shrunk && std::exchange(*options.interests_shrunk, false)) {
      EventKinds wanted{EventKind::started};  // for LateStarts
      for (const Observer* observer : options.observers) wanted = wanted | observer->interests();
      simulation.meters.stream.build_only(wanted);
    }
    return options.poll && options.poll(now);
  };
}

std::unique_ptr<Executor> with_pauses(std::unique_ptr<Executor> executor, Simulation& simulation,
                                      const RunOptions& options, UsageSampler* sampler, TellerThread* aside) {
  if (!options.end_rule && !sampler) return executor;
  return std::make_unique<PausingExecutor>(std::move(executor), simulation, options.end_rule, sampler, aside,
                                           options.end_rule_ends);
}

/// Gives the readers in the options what they need before the first event of a run or a rehearsal.
void connect_readers(Simulation& simulation, const Placement& placement, const RunOptions& options) {
  for (Observer* observer : options.observers)
    if (auto* reader = dynamic_cast<LeaderChoiceReader*>(observer))
      reader->set_leader_choices(simulation.agents.leader_choices);

  if (options.faults) share_link_cuts(simulation, placement.hosts, *options.faults);
  if (options.link_rates) {
    options.link_rates->set_links(simulation.topology, simulation.network.link_faults);
    simulation.meters.multicasts = options.link_rates->multicast_log();
  }
}

/// Rehearses a variant whose link faults name their leaders, or a LeaderTrial.
RunEnd rehearse_named(const RunParts& parts, const Scenario& variant, const RunOptions& options,
                      const TrialInspector& inspect = {}) {
  const std::unique_ptr<Simulation> rebuilt =
      rebuild_simulation(*parts.simulation, variant, parts.profiles, parts.hosts);
  if (inspect) inspect(*rebuilt, parts.placement);
  rebuilt->agents.behaviour_changes.stop_watching();
  connect_readers(*rebuilt, parts.placement, options);
  LateStarts subscribed(*rebuilt, options.observers);
  const std::unique_ptr<Executor> made =
      with_pauses(std::make_unique<ExactExecutor>(*rebuilt, options.poll), *rebuilt, options, nullptr, nullptr);
  Executor& executor = *made;
  run_without_sharing(*rebuilt, executor);
  rebuilt->meters.stream.settle(kNever);
  RunEnd end = end_of_run(rebuilt->ending, executor);
  record_idleness(*rebuilt, executor, options, end);
  return end;
}

}  // namespace

RunResult execute(PreparedRun& prepared, const RunOptions& options) {
  const RunParts& parts = *prepared.parts_;
  Simulation& simulation = *parts.simulation;
  connect_readers(simulation, parts.placement, options);
  if (options.computations) simulation.meters.computation_readers.push_back(options.computations);
  const auto recorder = options.step_log ? std::make_unique<StepRecorder>(simulation, *options.step_log) : nullptr;
  LateStarts subscribed(simulation, options.observers);
  if (options.vote_sampler)
    simulation.meters.stream.sample_votes(VoteSample(options.vote_share), *options.vote_sampler);
  std::optional<TellerThread> aside;  // ends here at the latest, before the observers do
  if (options.aside && !parts.one_thread)
    simulation.meters.stream.tell_on(aside.emplace(simulation.meters.stream.teller()));

  std::unique_ptr<Executor> executor = parts.make_executor(poll_of(options, simulation), options.threads);
  UsageSampler usage(simulation, parts.hosts);
  executor = with_pauses(std::move(executor), simulation, options, &usage, aside ? &*aside : nullptr);
  run_on_simgrid(*parts.engine, parts.hosts, parts.profiles.lowest_speeds, simulation, *executor);
  executor->conclude();
  simulation.meters.stream.settle(kNever);
  if (aside) aside->finish();
  if (recorder) recorder->conclude();

  return collect_result(parts, options, *executor, usage);
}

RunEnd rehearse(const PreparedRun& prepared, const Scenario& variant, const RunOptions& options) {
  const RunParts& parts = *prepared.parts_;
  const auto named = name_link_leaders(variant, [&](const Scenario& so_far, Time until, const auto& inspect) {
    const auto is_over = [&](Time now) { return now >= until || (options.poll && options.poll(now)); };
    rehearse_named(parts, so_far, {.observers = {}, .poll = is_over}, inspect);
  });
  return rehearse_named(parts, named ? named->scenario : variant, options);
}

}  // namespace conclave

#include "simulator/engine/run.hpp"

#include <fmt/format.h>

#include <cmath>
#include <set>

// version.h needs what s4u.hpp includes.
// clang-format off
#include <simgrid/s4u.hpp>
#include <simgrid/version.h>
// clang-format on

#include "core/estimates/transparent_estimate.hpp"
#include "core/units.hpp"
#include "observers/ledgers/run_logs.hpp"
#include "simulator/engine/agents/agent_clocks.hpp"
#include "simulator/engine/agents/late_starts.hpp"
#include "simulator/engine/ending/idle_run.hpp"
#include "simulator/engine/ending/pausing_executor.hpp"
#include "simulator/engine/exact.hpp"
#include "simulator/engine/network/link_rate_reader.hpp"
#include "simulator/engine/network/scheduled_cuts.hpp"
#include "simulator/engine/network/usage.hpp"
#include "simulator/engine/platform/ignored_declarations.hpp"
#include "simulator/engine/platform/placement.hpp"
#include "simulator/engine/platform/plain_platform.hpp"
#include "simulator/engine/platform/probe.hpp"
#include "simulator/engine/platform/simgrid_engine.hpp"
#include "simulator/engine/platform/unshared_world.hpp"
#include "simulator/engine/platform/world.hpp"
#include "simulator/engine/setup/build.hpp"
#include "simulator/engine/setup/derived_options.hpp"
#include "simulator/engine/setup/named_leaders.hpp"
#include "simulator/engine/steps/step_recorder.hpp"
#include "simulator/engine/system/memory.hpp"
#include "simulator/engine/system/process_reuse.hpp"
#include "simulator/engine/tcp/tcp_network.hpp"
#include "simulator/engine/windowed/windowed.hpp"
#include "simulator/scenario/faults/link_leaders.hpp"

namespace conclave {

namespace {

namespace sg = simgrid::s4u;

/// Every setting that results hang on is named, none is left to SimGrid's defaults.
std::vector<std::string> settings_of(const NetworkSection& network) {
  if (network.fluid == FluidModel::LV08) return {"network/model:LV08"};
  // The plain formula: latency + size / bandwidth, without a TCP window or cross-traffic. For `equal`, FlowCorrections
  // replaces the weights of CM02.
  return {"network/model:CM02", "network/crosstraffic:0", "network/TCP-gamma:0"};
}

/// With fewer agents one global queue is as fast as windows.
constexpr std::size_t kWindowedAgentsMin = 64;

std::string_view describe(FluidModel fluid) {
  if (fluid == FluidModel::equal) return "with equal shares";
  return fluid == FluidModel::CM02 ? "CM02" : "LV08 (latency x 13.01, bandwidth x 0.97)";
}

std::string describe(const NetworkSection& network) {
  const std::string_view fluid = describe(network.fluid);
  if (network.model == NetworkModel::flow) return fmt::format("flow {}", fluid);
  if (network.tcp()) {
    return fmt::format("message over TCP ({} queues, {}restart after idle), transfers by flow {}",
                       network.queue == QueueDiscipline::fair ? "fair" : "fifo", network.idle_restart ? "" : "no ",
                       fluid);
  }
  if (network.flow_above) return fmt::format("message, flow {} above {}", fluid, conclave::text(*network.flow_above));
  return fmt::format("message, transfers by flow {}", fluid);
}

RunEnd end_of_run(const Ending& ending, const Executor& executor) {
  if (executor.interrupted()) return {.at = executor.now(), .interrupted = true};
  if (!ending.is_by_agent()) return {.at = ending.stop_at(), .interrupted = false};
  // Steps that have begun before an early end are completed.
  const Time completed = std::min(executor.last_event(), ending.stop_at());
  return {.at = std::max(ending.last_instant(), completed), .interrupted = false};
}

/// An interrupt can come amid the events of one instant, so it leaves the copies in flight.
std::uint64_t unsent_at_end(const Simulation& simulation, const Executor& executor) {
  return executor.interrupted() ? 0 : simulation.network.unsent_copies.unrecorded_at(simulation.ending.last_instant());
}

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

/// A host with several agents gets the longest times of any of them.
std::map<std::string, LimitedTimes> limited_times_of_hosts(const Simulation& simulation,
                                                           const std::vector<std::string>& hosts, Time end) {
  const LinkFaults& faults = simulation.network.link_faults;
  std::map<std::string, LimitedTimes> longest;
  if (faults.limit_changes().empty()) return longest;

  for (const Agent& agent : simulation.agents) {
    const SerialisationRate up = simulation.topology.routes.fastest_up(agent.host);
    const SerialisationRate down = simulation.topology.routes.fastest_down(agent.host);
    LimitedTimes own;
    Time from = kStartOfRun;
    for (const Time change : faults.limit_changes()) {
      const Time until = std::min(change, end);
      const SerialisationRate* limit = faults.limit(agent.id, from);
      if (limit && slower(up, *limit) != up) own.up += until - from;
      if (limit && slower(down, *limit) != down) own.down += until - from;
      from = until;
    }

    if (own.up + own.down == Duration::zero()) continue;
    LimitedTimes& times = longest[hosts[agent.host]];
    times = {std::max(times.up, own.up), std::max(times.down, own.down)};
  }
  return longest;
}

}  // namespace

struct Run::Parts {
  /// Observers must know of clock faults, which the agents' estimate leaves out.
  class EstimateWithClockFaults final : public TransparentEstimate {
   public:
    using TransparentEstimate::TransparentEstimate;
    bool perfect_clocks() const override { return false; }
  };

  std::unique_ptr<const NamedLeaders> named;  ///< If there are any, the other parts are built from their scenario.
  std::unique_ptr<sg::Engine> engine;
  std::vector<sg::Host*> hosts;
  Profiles profiles;  ///< played before there is an engine here
  std::unique_ptr<Simulation> simulation;
  std::optional<EstimateWithClockFaults> with_clock_faults;
  RunPlan plan;
  Placement placement;
  std::vector<std::string> warnings;
  std::vector<Advisory> notes;
  bool windowed = false;
  bool one_thread = false;  ///< see Scenario::python
  std::string executor_reason;

  Parts(const Scenario& scenario, bool energy, const char* log = kOnlyCritical) {
    const auto* file = std::get_if<PlatformFile>(&scenario.platform);
    if (file) profiles = play_profiles(*file, scenario.stop_at);
    engine = make_engine(log, settings_of(scenario.network));
    if (energy) enable_energy_plugin();
    const bool shared =
        scenario.network.model == NetworkModel::flow || scenario.network.tcp() || flows_beside_messages(scenario);
    warnings = build_platform(*engine, scenario.platform, KeptProfiles::without_states,
                              shared ? RegionLinks::shared : RegionLinks::own, HostSpeeds(scenario));
    hosts = sorted_hosts(*engine);
    simulation = build_simulation(scenario, profiles, hosts);
    if (!has_perfect_clocks(scenario)) with_clock_faults.emplace(*simulation->plan.estimate);
    placement = placement_on(scenario, hosts);
    int major = 0, minor = 0, patch = 0;
    sg_version_get(&major, &minor, &patch);
    // Only the exact executor switches hosts off in SimGrid.
    const bool needs_exact = energy && !simulation->topology.outages.hosts.empty();
    choose_executor(scenario.executor, needs_exact);
    energy = energy && !(needs_exact && windowed);
    simulation->meters.host_meter.attach(hosts, energy);
    if (file && !file->graph) notes = ignored_declarations(*engine, hosts, energy, declarations_of(*file));
    one_thread = !scenario.python.empty() || scenario.network.range;  // checkers read the tracks
    plan = {.executor = windowed ? "windowed" : "exact",
            .executor_reason = executor_reason,
            .simgrid_version = fmt::format("{}.{}.{}", major, minor, patch),
            .network = describe(scenario.network),
            .hosts = static_cast<std::uint32_t>(hosts.size())};
  }

  static std::unique_ptr<Parts> make(const Scenario& scenario, RunPurpose purpose, bool energy,
                                     const char* log = kOnlyCritical) {
    const auto trial = [](const Scenario& so_far, Time until, const auto& inspect) {
      const Parts tried(so_far, false);
      const LateStarts subscribed(*tried.simulation, {});
      const RunOptions options{.observers = {}, .poll = [until](Time now) { return now >= until; }};
      const std::unique_ptr<Executor> executor = tried.make_executor(options);
      run_on_simgrid(*tried.engine, tried.hosts, *tried.simulation, *executor);
      inspect(*tried.simulation);
    };
    auto leaders = purpose == RunPurpose::start ? name_link_leaders(scenario, trial) : nullptr;

    auto parts = std::make_unique<Parts>(leaders ? leaders->scenario : scenario, energy, log);
    parts->named = std::move(leaders);
    return parts;
  }

  /// Does the work of Run::rehearse() for a variant whose link faults name their leaders, or for a LeaderTrial.
  RunEnd rehearse(const Scenario& variant, const RunOptions& options,
                  const std::function<void(const Simulation&)>& inspect = {}) const;

  DeclarationsInUse declarations_of(const PlatformFile& file) const {
    const Scenario& scenario = simulation->scenario;
    const bool has_messages = scenario.network.model == NetworkModel::message;
    PlatformText text = declarations_in(file);
    return {
        .fatpipe_clusters = std::move(text.fatpipe_clusters),
        .ignored_speeds = hosts_with_ignored_speeds(),
        .queued_fat_pipes = has_messages ? simulation->topology.routes.queued_fat_pipes : std::vector<std::string>(),
        .settings = std::move(text.settings),
        .fluid = scenario.network.fluid,
        .has_messages = has_messages,
        .has_flows = !has_messages || flows_beside_messages(scenario)};
  }

  /// Shared processors handle inputs at a host's full speed, whatever its profile says.
  std::vector<std::string> hosts_with_ignored_speeds() const {
    std::vector<std::string> names;
    if (simulation->agents.processors.own()) return names;
    for (const std::uint32_t host : std::set(placement.host_of_agent.begin(), placement.host_of_agent.end()))
      if (profiles.lowest_speeds.contains(placement.hosts[host])) names.push_back(placement.hosts[host]);
    return names;
  }

  std::unique_ptr<Executor> make_executor(const RunOptions& options) const {
    const Poll poll = poll_of(options, *simulation);
    if (windowed) return std::make_unique<WindowedExecutor>(*simulation, poll, one_thread ? 1 : options.threads);
    return std::make_unique<ExactExecutor>(*simulation, poll);
  }

  void choose_executor(ExecutorChoice choice, bool meters_outages) {
    std::optional<std::string> why_not = WindowedExecutor::why_not(*simulation);
    if (!why_not && meters_outages && choice == ExecutorChoice::automatic) why_not = "hosts with wattages have outages";
    const bool many = simulation->agents.size() >= kWindowedAgentsMin;
    windowed = choice == ExecutorChoice::windowed || (choice == ExecutorChoice::automatic && many && !why_not);
    if (windowed && why_not) throw PlatformError("`executor: windowed` cannot run this: " + *why_not);
    if (choice != ExecutorChoice::automatic) {
      executor_reason = "asked for";
    } else {
      executor_reason = windowed ? "many agents" : why_not.value_or("few agents");
    }
  }
};

namespace {

std::optional<Advisory> transfers_note(const Simulation& simulation) {
  const std::uint64_t transfers = simulation.meters.metrics.transfers_begun;
  if (!simulation.network.tcp || transfers == 0) return std::nullopt;
  return Advisory("transfers_without_tcp",
                  fmt::format("`network.transport` applies only to messages, so it did not slow the {} "
                              "bulk transfer{} of task data",
                              transfers, transfers == 1 ? "" : "s"),
                  {{"transfers", transfers}});
}

std::optional<Advisory> crashed_sender_note(const Simulation& simulation) {
  constexpr Duration kLongQueue = std::chrono::seconds(1);
  const auto worst = std::ranges::max_element(simulation.agents, {}, &Agent::queued_at_crash);
  if (worst == simulation.agents.end() || worst->queued_at_crash < kLongQueue) return std::nullopt;
  const std::string name = simulation.scenario.roster.name(worst->id);
  return Advisory("sent_after_crash",
                  fmt::format("{} crashed with {} of queued messages, and its link continued to send them; "
                              "the crash's option `queued: lost` drops them",
                              name, rounded(worst->queued_at_crash)),
                  {{"agents", std::vector{name}}, {"queued_ns", worst->queued_at_crash}});
}

std::optional<Advisory> limit_warning(const Meters& meters) {
  if (meters.links_without_limits.empty()) return std::nullopt;
  const std::vector<std::string> links(meters.links_without_limits.begin(), meters.links_without_limits.end());
  return Advisory("unmodelled_limit",
                  fmt::format("`link: bandwidth` cannot limit one host's flows on `{}`, which is a Wi-Fi link or a fat "
                              "pipe, so their times are wrong; give that host a link of its own in the platform file",
                              links.front()),
                  {{"links", links}});
}

/// Requires the result's end and last event.
void apply_end_rule(const Ending& ending, const RunOptions& options, RunResult& result) {
  result.settled = ending.settled();
  result.end_moved = ending.settled().at != kNever && options.end_rule->moves_end() && !result.end.interrupted;
  if (result.end_moved) {
    // Steps that have begun before the end are completed.
    result.end.at = std::max(ending.settled().at, std::min(result.last_event, ending.stop_at()));
  } else if (options.end_rule_ends) {
    result.settled_at = ending.settled().at;
  }
}

/// Requires the result's first effects of link faults.
void record_leaders(const Simulation& simulation, const NamedLeaders* named, RunResult& result) {
  const Scenario& scenario = simulation.scenario;
  if (named) result.leaders_found = named->agents;

  std::size_t choice = 0;  // Leader choices are in the order of their behaviours.
  for (const BehaviourFault& fault : scenario.faults) {
    const AgentId leader = fault.leader_only ? simulation.agents.leader_choices.at(choice++)->leader() : kNobody;
    if (leader != kNobody) result.leaders_found.emplace(fault.entry, leader);
  }

  // A limit counts as triggered from its start, even if it has no link.
  for (std::size_t i = 0; named && i < scenario.link_faults.size(); i++)
    if (selects_no_link(scenario.link_faults[i])) result.first_link_effects[i].clear();
}

/// Gives the readers in the options what they need before the first event of a run or a rehearsal.
void connect_link_readers(Simulation& simulation, const Placement& placement, const RunOptions& options) {
  if (options.faults) share_link_cuts(simulation, placement.hosts, *options.faults);
  if (options.link_rates) {
    options.link_rates->set_link_faults(simulation.network.link_faults);
    simulation.meters.multicasts = options.link_rates->multicast_log();
  }
}

/// Sets RunEnd::idle, and calls RunOptions::on_idle if it is true.
void record_idleness(const Simulation& simulation, const Executor& executor, const RunOptions& options, RunEnd& end) {
  end.idle = !simulation.ending.is_by_agent() && !end.interrupted && !executor.has_activities() &&
             has_nothing_pending(simulation);
  if (!end.idle) return;
  for (const auto& listener : options.on_idle) listener();
}

/// Requires the result's end.
void record_logs(const Simulation& simulation, RunResult& result) {
  RunLogs logs{.contention = simulation.meters.flow_meter.contention()};
  if (simulation.network.mobility) logs.movement = simulation.network.mobility->log();
  result.logs = std::make_shared<const RunLogs>(std::move(logs));
  result.end.logs = result.logs.get();
}

void record_end(const Simulation& simulation, const Executor& executor, const RunOptions& options, RunResult& result) {
  result.end = end_of_run(simulation.ending, executor);
  result.last_event = executor.last_event();
  apply_end_rule(simulation.ending, options, result);

  if (const EarlyEnd& early = simulation.ending.early_end(); early.by != kNobody) {
    const std::string by = simulation.scenario.roster.name(early.by);
    result.notes.push_back({"ended_by_agent",
                            fmt::format("{} ended the run at {}", by, rounded(early.requested - kStartOfRun)),
                            {{"agents", std::vector{by}}, {"time_ns", early.requested}}});
  }
}

/// Records the number of events and the fingerprints.
void record_events(const Agents& agents, RunResult& result) {
  std::vector<const EventLog*> logs;
  logs.reserve(agents.size());
  for (const Agent& agent : agents) {
    logs.push_back(&agent.log);
    result.events += agent.log.events;
  }

  result.fingerprint = EventStream::fingerprint(logs);
  result.decisions_fingerprint = EventStream::decisions_fingerprint(logs);
}

void record_fault_effects(const Simulation& simulation, const Placement& placement, RunResult& result) {
  result.first_link_effects = simulation.network.link_faults.first_effects();
  result.first_changes = simulation.agents.behaviour_changes.times();

  if (simulation.scenario.outages.empty()) return;
  for (std::string& note : unused_outages(simulation.scenario, placement))
    result.notes.push_back({kNoEffect, std::move(note), {{"option", "outages"}}});
}

/// Adds the warnings and notes about the limits of the network model.
void add_network_advisories(Simulation& simulation, Executor& executor, RunResult& result) {
  if (!simulation.network.tcp) executor.trunk_loads().report(result.warnings);
  if (auto warning = limit_warning(simulation.meters)) result.warnings.push_back(std::move(*warning));

  if (auto note = simulation.meters.slow_start.text()) result.notes.push_back(std::move(*note));
  if (auto note = long_queue_note(simulation)) result.notes.push_back(std::move(*note));
  if (auto note = transfers_note(simulation)) result.notes.push_back(std::move(*note));
  if (auto note = crashed_sender_note(simulation)) result.notes.push_back(std::move(*note));
}

/// Records the metrics, with the utilisations of hosts and links.
void record_usage(const Simulation& simulation, Executor& executor, UsageSampler& usage, const Placement& placement,
                  RunResult& result) {
  result.metrics = simulation.meters.metrics;
  result.metrics.drop_unsent(unsent_at_end(simulation, executor));
  if (simulation.network.tcp)
    simulation.network.tcp->conclude(result.metrics.tcp ? *result.metrics.tcp : result.metrics.tcp.emplace());
  usage.conclude(executor, result.metrics, result.warnings);
  result.limited_hosts = limited_times_of_hosts(simulation, placement.hosts, result.metrics.period.until);
}

}  // namespace

Run::Run(const Scenario& scenario, RunPurpose purpose) {
  prepare_memory();
  const auto* file = std::get_if<PlatformFile>(&scenario.platform);
  if (file && process_is_used()) {
    // This takes the place of the probe. After any error or warning, a fresh process probes the file and reports it.
    const auto build = [&] {
      if (!is_plain_platform(*file)) require_own_process();
      parts_ = Parts::make(scenario, purpose, false, kWarningsToo);
    };
    set_simgrid_log(kWarningsToo);  // SimGrid reads the command line of only the first engine
    if (!succeeds_silently(build)) require_own_process();
    set_simgrid_log(kOnlyCritical);
    return;
  }
  std::vector<std::string> warnings;
  std::string plugin_error;
  bool energy = false;
  if (file) {
    warnings = probe_in_child([&scenario] { Parts trial(scenario, false, kWarningsToo); });
    energy = profiles_of(*file).wattages;
    // SimGrid gives some warnings only once in a process.
    if (!warnings.empty() || !is_plain_platform(*file)) require_own_process();
  }
  try {
    if (energy) probe_in_child([&scenario] { Parts trial(scenario, true); });
  } catch (const PlatformError& error) {
    energy = false;
    plugin_error = error.what();
  }
  parts_ = Parts::make(scenario, purpose, energy);
  if (!plugin_error.empty())
    parts_->notes.push_back(
        {"invalid_wattages", "no energy is reported, because SimGrid rejects the wattages: " + plugin_error});
  parts_->warnings.insert(parts_->warnings.end(), warnings.begin(), warnings.end());
}

Run::~Run() = default;

const RunPlan& Run::plan() const {
  return parts_->plan;
}

const Placement& Run::placement() const {
  return parts_->placement;
}

const NetworkEstimate& Run::estimate() const {
  if (parts_->with_clock_faults) return *parts_->with_clock_faults;
  return *parts_->simulation->plan.estimate;
}

Value Run::resolved() const {
  return parts_->simulation->plan.options->resolved();
}

const std::vector<Advisory>& Run::option_warnings() const {
  return parts_->simulation->plan.options->advisories().warnings;
}

const std::vector<Advisory>& Run::option_notes() const {
  return parts_->simulation->plan.options->advisories().notes;
}

std::uint64_t Run::weighted_events() const {
  return conclave::weighted_events(*parts_->simulation);
}

TrafficSoFar Run::traffic_so_far() const {
  return conclave::traffic_so_far(*parts_->simulation);
}

std::uint64_t Run::events() const {
  std::uint64_t count = 0;
  for (const Agent& agent : parts_->simulation->agents) count += agent.log.events;
  return count;
}

RunResult Run::start(const RunOptions& options) {
  Simulation& simulation = *parts_->simulation;
  connect_link_readers(simulation, parts_->placement, options);
  if (options.computations) simulation.meters.computation_readers.push_back(options.computations);
  const auto recorder = options.step_log ? std::make_unique<StepRecorder>(simulation, *options.step_log) : nullptr;
  LateStarts subscribed(simulation, options.observers);
  std::optional<TellerThread> aside;  // ends here at the latest, before the observers do
  if (options.aside && !parts_->one_thread)
    simulation.meters.stream.tell_on(aside.emplace(simulation.meters.stream.teller()));

  std::unique_ptr<Executor> executor = parts_->make_executor(options);
  UsageSampler usage(simulation, parts_->hosts);
  executor = with_pauses(std::move(executor), simulation, options, &usage, aside ? &*aside : nullptr);
  run_on_simgrid(*parts_->engine, parts_->hosts, simulation, *executor);
  executor->conclude();
  simulation.meters.stream.settle(kNever);
  if (aside) aside->finish();
  if (recorder) recorder->conclude();

  RunResult result;
  result.notes = parts_->notes;
  for (const std::string& warning : parts_->warnings) result.warnings.emplace_back("platform_file", warning);

  record_end(simulation, *executor, options, result);
  record_idleness(simulation, *executor, options, result.end);
  record_logs(simulation, result);
  record_events(simulation.agents, result);
  record_fault_effects(simulation, parts_->placement, result);
  record_leaders(simulation, parts_->named.get(), result);
  add_network_advisories(simulation, *executor, result);
  record_usage(simulation, *executor, usage, parts_->placement, result);
  return result;
}

RunEnd Run::Parts::rehearse(const Scenario& variant, const RunOptions& options,
                            const std::function<void(const Simulation&)>& inspect) const {
  const std::unique_ptr<Simulation> rebuilt = rebuild_simulation(*simulation, variant, profiles, hosts);
  rebuilt->agents.behaviour_changes.stop_watching();
  connect_link_readers(*rebuilt, placement, options);
  LateStarts subscribed(*rebuilt, options.observers);
  const std::unique_ptr<Executor> made =
      with_pauses(std::make_unique<ExactExecutor>(*rebuilt, options.poll), *rebuilt, options, nullptr, nullptr);
  Executor& executor = *made;
  run_without_sharing(*rebuilt, executor);
  rebuilt->meters.stream.settle(kNever);
  RunEnd end = end_of_run(rebuilt->ending, executor);
  record_idleness(*rebuilt, executor, options, end);
  if (inspect) inspect(*rebuilt);
  return end;
}

RunEnd Run::rehearse(const Scenario& variant, const RunOptions& options) const {
  const auto named = name_link_leaders(variant, [&](const Scenario& so_far, Time until, const auto& inspect) {
    const auto is_over = [&](Time now) { return now >= until || (options.poll && options.poll(now)); };
    parts_->rehearse(so_far, {.observers = {}, .poll = is_over}, inspect);
  });
  return parts_->rehearse(named ? named->scenario : variant, options);
}

Duration Run::latency(AgentId from, AgentId to) const {
  const Agents& agents = parts_->simulation->agents;
  return parts_->simulation->topology.routes.latency(agents[from].host, agents[to].host);
}

}  // namespace conclave

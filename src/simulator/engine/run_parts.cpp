#include "simulator/engine/run_parts.hpp"

#include <fmt/format.h>

#include <set>

// version.h needs what s4u.hpp includes.
// clang-format off
#include <simgrid/s4u.hpp>
#include <simgrid/version.h>
// clang-format on

#include "core/units.hpp"
#include "simulator/engine/agents/agent_clocks.hpp"
#include "simulator/engine/exact.hpp"
#include "simulator/engine/platform/declared_links.hpp"
#include "simulator/engine/platform/ignored_declarations.hpp"
#include "simulator/engine/platform/simgrid_engine.hpp"
#include "simulator/engine/platform/world.hpp"
#include "simulator/engine/setup/build.hpp"
#include "simulator/engine/windowed/windowed.hpp"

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
  if (network.model == NetworkModel::flow) return fmt::format("flow {}", describe(network.fluid));
  if (!network.tcp()) return "message";
  return fmt::format("message over TCP ({} queues, {}restart after idle)",
                     network.queue == QueueDiscipline::fair ? "fair" : "fifo", network.idle_restart ? "" : "no ");
}

/// Shared processors handle inputs at a host's full speed, whatever its profile says.
std::vector<std::string> hosts_with_ignored_speeds(const RunParts& parts) {
  const Placement& placement = parts.placement;
  std::vector<std::string> names;
  if (parts.simulation->agents.processors.own()) return names;
  for (const std::uint32_t host : std::set(placement.host_of_agent.begin(), placement.host_of_agent.end()))
    if (parts.profiles.lowest_speeds.contains(placement.hosts[host])) names.push_back(placement.hosts[host]);
  return names;
}

DeclarationsInUse declarations_of(const PlatformFile& file, const RunParts& parts) {
  const Scenario& scenario = parts.simulation->scenario;
  const bool has_messages = scenario.network.model == NetworkModel::message;
  PlatformText text = declarations_in(file);
  return {.fatpipe_clusters = std::move(text.fatpipe_clusters),
          .ignored_speeds = hosts_with_ignored_speeds(parts),
          .queued_fat_pipes =
              has_messages ? parts.simulation->topology.routes.queued_fat_pipes : std::vector<std::string>(),
          .settings = std::move(text.settings),
          .fluid = scenario.network.fluid,
          .has_messages = has_messages,
          .has_flows = !has_messages};
}

struct ChosenExecutor {
  bool windowed;
  std::string reason;
};

ChosenExecutor choose_executor(const Simulation& simulation, bool meters_outages) {
  const ExecutorChoice choice = simulation.scenario.executor;
  std::optional<std::string> why_not = WindowedExecutor::why_not(simulation);
  if (!why_not && meters_outages && choice == ExecutorChoice::automatic) why_not = "hosts with wattages have outages";

  const bool many = simulation.agents.size() >= kWindowedAgentsMin;
  const bool windowed = choice == ExecutorChoice::windowed || (choice == ExecutorChoice::automatic && many && !why_not);
  if (windowed && why_not) throw PlatformError("`executor: windowed` cannot run this: " + *why_not);

  if (choice != ExecutorChoice::automatic) return {windowed, "asked for"};
  return {windowed, windowed ? "many agents" : why_not.value_or("few agents")};
}

}  // namespace

RunParts::RunParts(const Scenario& scenario, bool energy, const char* log) {
  const auto* file = std::get_if<PlatformFile>(&scenario.platform);
  if (file) profiles = play_profiles(*file, scenario.stop_at);
  engine = make_engine(log, settings_of(scenario.network));
  if (energy) enable_energy_plugin();
  warnings = build_platform(*engine, scenario.platform, KeptProfiles::without_states, HostSpeeds(scenario));
  hosts = sorted_hosts(*engine);
  if (file && scenario.network.model == NetworkModel::message) apply_link_factors(*file, *engine, profiles);

  simulation = build_simulation(scenario, profiles, hosts);
  if (!has_perfect_clocks(scenario)) with_clock_faults.emplace(*simulation->plan.estimate);
  placement = placement_on(scenario, hosts);

  // Only the exact executor switches hosts off in SimGrid.
  const bool needs_exact = energy && !simulation->topology.outages.hosts.empty();
  ChosenExecutor chosen = choose_executor(*simulation, needs_exact);
  windowed = chosen.windowed;
  energy = energy && !(needs_exact && windowed);
  simulation->meters.host_meter.attach(hosts, energy);
  if (file && !file->graph) notes = ignored_declarations(*engine, hosts, energy, declarations_of(*file, *this));
  one_thread = !scenario.python.empty() || scenario.network.range;      // checkers read the tracks
  if (!simulation->agents.leader_histories.empty()) one_thread = true;  // All members write to one history.

  int major = 0, minor = 0, patch = 0;
  sg_version_get(&major, &minor, &patch);
  plan = {.executor = windowed ? "windowed" : "exact",
          .executor_reason = std::move(chosen.reason),
          .simgrid_version = fmt::format("{}.{}.{}", major, minor, patch),
          .network = describe(scenario.network),
          .hosts = static_cast<std::uint32_t>(hosts.size())};
}

RunParts::~RunParts() = default;

std::unique_ptr<Executor> RunParts::make_executor(const Poll& poll, unsigned threads) const {
  if (windowed) return std::make_unique<WindowedExecutor>(*simulation, poll, one_thread ? 1 : threads);
  return std::make_unique<ExactExecutor>(*simulation, poll);
}

}  // namespace conclave

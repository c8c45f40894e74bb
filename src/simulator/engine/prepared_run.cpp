#include "simulator/engine/prepared_run.hpp"

#include "simulator/engine/agents/late_starts.hpp"
#include "simulator/engine/platform/plain_platform.hpp"
#include "simulator/engine/platform/probe.hpp"
#include "simulator/engine/platform/simgrid_engine.hpp"
#include "simulator/engine/platform/world.hpp"
#include "simulator/engine/run_parts.hpp"
#include "simulator/engine/setup/derived_options.hpp"
#include "simulator/engine/system/memory.hpp"
#include "simulator/engine/system/process_reuse.hpp"

namespace conclave {

namespace {

/// Builds the parts, after the trial runs for the leaders that link faults select.
std::unique_ptr<RunParts> make_run_parts(const Scenario& scenario, RunPurpose purpose, bool energy,
                                         const char* log = kOnlyCritical) {
  const auto trial = [](const Scenario& so_far, Time until, const auto& inspect) {
    const RunParts tried(so_far, false, kOnlyCritical);
    inspect(*tried.simulation, tried.placement);
    const LateStarts subscribed(*tried.simulation, {});
    const std::unique_ptr<Executor> executor = tried.make_executor([until](Time now) { return now >= until; }, 1);
    run_on_simgrid(*tried.engine, tried.hosts, tried.profiles.lowest_speeds, *tried.simulation, *executor);
  };
  auto leaders = purpose == RunPurpose::start ? name_link_leaders(scenario, trial) : nullptr;

  auto parts = std::make_unique<RunParts>(leaders ? leaders->scenario : scenario, energy, log);
  parts->named = std::move(leaders);
  return parts;
}

}  // namespace

PreparedRun::PreparedRun(const Scenario& scenario, RunPurpose purpose) : scenario_(scenario) {
  prepare_memory();
  const auto* file = std::get_if<PlatformFile>(&scenario.platform);
  if (file && process_is_used()) {
    // This takes the place of the probe. After any error or warning, a fresh process probes the file and reports it.
    const auto build = [&] {
      if (!is_plain_platform(*file)) require_own_process();
      parts_ = make_run_parts(scenario, purpose, false, kWarningsToo);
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
    warnings = probe_in_child([&scenario] { RunParts trial(scenario, false, kWarningsToo); });
    energy = profiles_of(*file).wattages;
    // SimGrid gives some warnings only once in a process.
    if (!warnings.empty() || !is_plain_platform(*file)) require_own_process();
  }
  try {
    if (energy) probe_in_child([&scenario] { RunParts trial(scenario, true, kOnlyCritical); });
  } catch (const PlatformError& error) {
    energy = false;
    plugin_error = error.what();
  }
  parts_ = make_run_parts(scenario, purpose, energy);
  if (!plugin_error.empty())
    parts_->notes.push_back(
        {"invalid_wattages", "no energy is reported, because SimGrid rejects the wattages: " + plugin_error});
  parts_->warnings.insert(parts_->warnings.end(), warnings.begin(), warnings.end());
}

PreparedRun::~PreparedRun() = default;

const RunPlan& PreparedRun::plan() const {
  return parts_->plan;
}

const Placement& PreparedRun::placement() const {
  return parts_->placement;
}

const NetworkEstimate& PreparedRun::estimate() const {
  if (parts_->with_clock_faults) return *parts_->with_clock_faults;
  return *parts_->simulation->plan.estimate;
}

Value PreparedRun::resolved() const {
  return parts_->simulation->plan.options->resolved();
}

const Advisories& PreparedRun::advisories() const {
  return parts_->simulation->plan.options->advisories();
}

Duration PreparedRun::latency(AgentId from, AgentId to) const {
  const Agents& agents = parts_->simulation->agents;
  return parts_->simulation->topology.routes.latency(agents[from].host, agents[to].host);
}

std::uint64_t PreparedRun::weighted_events() const {
  return conclave::weighted_events(*parts_->simulation);
}

TrafficSoFar PreparedRun::traffic_so_far() const {
  return conclave::traffic_so_far(*parts_->simulation);
}

}  // namespace conclave

#include "simulator/run/trials/pooled_runs.hpp"

#include <algorithm>
#include <utility>

#include "core/component.hpp"
#include "simulator/engine/platform/simgrid_engine.hpp"
#include "simulator/engine/system/process_reuse.hpp"

namespace conclave {

namespace {

/// Python modules and external programs outlive their run. PreparedRun decides about platform files.
bool leaves_state_behind(const Scenario& scenario) {
  const auto external = [](const GroupSection& group) {
    const ComponentInfo* info = find_component(ProtocolKind::kName, group.protocol.name);
    return info && info->traits.external;
  };
  return !scenario.python.empty() || std::ranges::any_of(scenario.groups, external);
}

}  // namespace

ForkServerPool::Work pooled_runs(std::function<std::string(std::size_t)> job, std::chrono::nanoseconds time_limit,
                                 std::uint64_t memory_limit_bytes) {
  const auto next_run = [run = std::move(job)](std::size_t number) {
    begin_run_in_process();
    return run(number);
  };
  return {prepare_engine, {next_run, process_is_reusable, time_limit, memory_limit_bytes}};
}

Loaded admit_to_process(Loaded loaded) {
  // A scenario that is rejected may have loaded Python modules before its error.
  if (!loaded.scenario || leaves_state_behind(*loaded.scenario)) require_own_process();
  return loaded;
}

}  // namespace conclave

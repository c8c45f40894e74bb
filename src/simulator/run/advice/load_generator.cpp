#include "simulator/run/advice/load_generator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "core/estimates/message_flows.hpp"
#include "core/offers.hpp"
#include "simulator/run/results/phases/run_evidence.hpp"
#include "simulator/run/results/usage/resource_names.hpp"
#include "simulator/run/results/work/work_resources.hpp"

namespace conclave {

namespace {

/// True if the protocol only issues requests or submits jobs to another group. Clients that also send to each other are
/// part of the system.
bool only_offers_work(const Group& group, const Roster& roster, const NetworkEstimate& estimate) {
  const Traits& traits = traits_of(ProtocolKind::kName, group.protocol);
  if (!traits.client) return traits.submits_jobs;

  const Deployment deployment{.roster = roster, .group = group, .self = group.agents.first, .estimate = estimate};
  return std::ranges::none_of(flows_of_group(deployment), [&group](const MessageFlow& flow) {
    return flow.receivers.first == group.agents.first && flow.receivers.count == group.agents.count;
  });
}

/// An open loop that keeps up has no limit. A closed loop never has a backlog, so only the utilisation shows its limit.
bool is_limited_by(const ResourceUse& use, const OfferedLoad& load, const Measurements& measurements) {
  constexpr double kClosedLoopUtilisationLeast = 0.9;
  constexpr std::uint64_t kUnitsLeast = 20;  // one large request also fills its client's link
  if (std::ranges::count(measurements.advisories.notes, "saturated", &Advisory::kind) > 0)
    return use.utilisation >= kBottleneckLeast;
  return !load.open_loop() && use.utilisation >= kClosedLoopUtilisationLeast &&
         std::ranges::any_of(measurements.work, [](const WorkCount& work) { return work.completed >= kUnitsLeast; });
}

}  // namespace

std::optional<Advisory> load_generator_note(const PreparedRun& run, const RunEvidence& evidence) {
  const ResourceUse& use = evidence.measurements.bottleneck;
  if (use.utilisation < kBottleneckLeast) return {};

  const Roster& roster = evidence.run.scenario.roster;
  const std::vector<AgentId> agents = agents_using(use, run.placement());
  if (agents.empty()) return {};

  const Group& group = roster.group_of(agents.front());
  const OfferedLoad* load = offered_load(run.estimate(), group.agents);
  if (!group.agents.contains(agents.back()) || !only_offers_work(group, roster, run.estimate()) || !load ||
      !is_limited_by(use, *load, evidence.measurements))
    return {};

  const std::string resource = resource_name(use, run.placement(), roster);
  return Advisory("load_generator",
                  fmt::format("the load generator is the limit: {} was busy for {:.0f}% of the time; raise "
                              "`agents.{}.count` to measure the system that it calls",
                              resource, 100 * use.utilisation, group.name),
                  {{"group", group.name}, {"bottleneck", resource}, {"utilisation", use.utilisation}});
}

}  // namespace conclave

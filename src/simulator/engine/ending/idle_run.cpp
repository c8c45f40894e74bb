#include "simulator/engine/ending/idle_run.hpp"

#include <algorithm>

#include "simulator/engine/agents/agent_process.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

namespace {

bool has_pending_input(const Simulation& simulation, const Agent& agent) {
  const Time end = simulation.ending.last_instant();
  if (is_busy(agent, end + Duration(1)) || agent.timers.any_pending()) return true;
  if (agent.process && agent.process->last_timer(kNever)) return true;
  const OfferSchedule offers = simulation.plan.workloads->schedule(agent.group, agent.id);
  if (offers.before(end + Duration(1)) < offers.requests) return true;
  return std::ranges::any_of(simulation.topology.outages.of_host(agent.host),
                             [end](const Outage& outage) { return outage.until > end && outage.until != kNever; });
}

}  // namespace

bool has_messages_in_flight(const Metrics& metrics) {
  return metrics.messages_delivered + metrics.dropped() != metrics.messages_sent + metrics.messages_duplicated;
}

/// It does not look at the executors' queues, which differ in what they keep of the time after the end.
bool has_nothing_pending(const Simulation& simulation) {
  return !has_messages_in_flight(simulation.meters.metrics) &&
         std::ranges::none_of(simulation.agents,
                              [&](const Agent& each) { return has_pending_input(simulation, each); });
}

}  // namespace conclave

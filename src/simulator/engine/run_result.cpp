#include "simulator/engine/run_result.hpp"

#include <fmt/format.h>

#include "core/units.hpp"
#include "observers/ledgers/run_logs.hpp"
#include "simulator/engine/agents/leader_history.hpp"
#include "simulator/engine/ending/idle_run.hpp"
#include "simulator/engine/network/usage.hpp"
#include "simulator/engine/queues/shared_links.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/engine/run_parts.hpp"
#include "simulator/engine/tcp/tcp_network.hpp"
#include "simulator/scenario/faults/link_leaders.hpp"

namespace conclave {

namespace {

/// An interrupt can come amid the events of one instant, so it leaves the copies in flight.
std::uint64_t unsent_at_end(const Simulation& simulation, const Executor& executor) {
  return executor.interrupted() ? 0 : simulation.network.unsent_copies.unrecorded_at(simulation.ending.last_instant());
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

  for (const auto& each : simulation.agents.leader_choices)
    if (each->has_seen_leader()) result.led_groups.push_back(each->group());
  for (const auto& history : simulation.agents.leader_histories)
    if (history->has_seen_leader()) result.led_groups.push_back(history->group());

  // A limit counts as triggered from its start, even if it has no link.
  for (std::size_t i = 0; named && i < scenario.link_faults.size(); i++)
    if (selects_no_link(scenario.link_faults[i])) result.first_link_effects[i].clear();
}

/// Requires the result's end.
void record_logs(const Simulation& simulation, RunResult& result) {
  const SharedLinks* links = simulation.network.shared_links.get();
  RunLogs logs{.contention = links ? links->contention() : simulation.meters.flow_meter.contention()};
  if (simulation.network.mobility) logs.movement = simulation.network.mobility->log();
  for (const Agent& agent : simulation.agents) {
    logs.hosts.push_back(agent.host);
    logs.has_drawn.push_back(agent.random.drawn() > 0);
  }
  result.logs = std::make_shared<const RunLogs>(std::move(logs));
  result.end.logs = result.logs.get();
}

void record_end(const Simulation& simulation, const Executor& executor, const RunOptions& options, RunResult& result) {
  result.end = end_of_run(simulation.ending, executor);
  result.last_event = executor.last_event();
  apply_end_rule(simulation.ending, options, result);

  if (const EarlyEnd& early = simulation.ending.early_end(); early.by != kNobody) {
    const std::string by = simulation.scenario.roster.name(early.by);
    result.advisories.notes.push_back(
        {"ended_by_agent",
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
    result.advisories.notes.push_back({kNoEffect, std::move(note), {{"option", "outages"}}});
}

/// Adds the notes about the limits of the network model.
void add_network_advisories(const Simulation& simulation, RunResult& result) {
  if (auto note = simulation.meters.slow_start.text()) result.advisories.notes.push_back(std::move(*note));
  if (auto note = long_queue_note(simulation)) result.advisories.notes.push_back(std::move(*note));
}

/// Records the metrics, with the utilisations of hosts and links.
void record_usage(const Simulation& simulation, Executor& executor, UsageSampler& usage, const Placement& placement,
                  RunResult& result) {
  result.metrics = simulation.meters.metrics;
  result.metrics.drop_unsent(unsent_at_end(simulation, executor));
  if (simulation.network.tcp)
    simulation.network.tcp->conclude(result.metrics.tcp ? *result.metrics.tcp : result.metrics.tcp.emplace());
  usage.conclude(executor, result.metrics);
  result.limited_hosts = limited_times_of_hosts(simulation, placement.hosts, result.metrics.period.until);
}

}  // namespace

RunEnd end_of_run(const Ending& ending, const Executor& executor) {
  if (executor.interrupted()) return {.at = executor.now(), .interrupted = true};
  if (!ending.is_by_agent()) return {.at = ending.stop_at(), .interrupted = false};
  // Steps that have begun before an early end are completed.
  const Time completed = std::min(executor.last_event(), ending.stop_at());
  return {.at = std::max(ending.last_instant(), completed), .interrupted = false};
}

void record_idleness(const Simulation& simulation, const Executor& executor, const RunOptions& options, RunEnd& end) {
  end.idle = !simulation.ending.is_by_agent() && !end.interrupted && !executor.has_activities() &&
             has_nothing_pending(simulation);
  if (!end.idle) return;
  for (const auto& listener : options.on_idle) listener();
}

RunResult collect_result(const RunParts& parts, const RunOptions& options, Executor& executor, UsageSampler& usage) {
  Simulation& simulation = *parts.simulation;
  RunResult result;
  result.advisories.notes = parts.notes;
  for (const std::string& warning : parts.warnings) result.advisories.warnings.emplace_back("platform_file", warning);

  record_end(simulation, executor, options, result);
  record_idleness(simulation, executor, options, result.end);
  record_logs(simulation, result);
  record_events(simulation.agents, result);
  record_fault_effects(simulation, parts.placement, result);
  record_leaders(simulation, parts.named.get(), result);
  add_network_advisories(simulation, result);
  record_usage(simulation, executor, usage, parts.placement, result);
  return result;
}

}  // namespace conclave

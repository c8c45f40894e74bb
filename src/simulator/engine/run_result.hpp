// What the engine reports of a run that is over.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/checker.hpp"
#include "core/hash.hpp"
#include "simulator/engine/agents/behaviour_changes.hpp"
#include "simulator/engine/ending/end_rule.hpp"
#include "simulator/trace/counters/metrics.hpp"

namespace conclave {

class Ending;
class Executor;
class UsageSampler;
struct RunOptions;
struct RunParts;
struct Simulation;

/// How long the `limit` of a fault kept each direction of an access link below its own rate.
struct LimitedTimes {
  Duration up{};
  Duration down{};
};

struct RunResult {
  RunEnd end;
  Time last_event;                ///< when something happened for the last time
  Hash128 fingerprint;            ///< of all events
  Hash128 decisions_fingerprint;  ///< of decisions only
  Metrics metrics;
  std::uint64_t events = 0;
  /// Its warnings say what of the platform does not count, and its notes give advice about the network model.
  Advisories advisories{};
  SettledPoint settled{};      ///< by RunOptions::end_rule, whether or not it has ended the run
  Time settled_at = kNever;    ///< the same time, if it has
  bool trace_omitted = false;  ///< for its size; set by whoever records the run
  /// The agents that `[leader]` at a given time has selected, by entry of `faults`. A group without a leader has none.
  std::multimap<std::uint32_t, AgentId> leaders_found{};
  /// The groups that had a leader at some time. It covers at least those in which `[leader]` has selected nobody.
  std::vector<AgentRange> led_groups{};
  std::shared_ptr<const RunLogs> logs{};  ///< It owns `end.logs`.
  bool end_moved = false;                 ///< by RunOptions::end_rule, so `end` is before `stop_at`
  /// By entry of the scenario's link faults; see LinkFaults::first_effects().
  std::vector<std::vector<Time>> first_link_effects{};
  /// When a behaviour first changed what an agent does, or kNever. Benign behaviours are not listed.
  std::map<FaultOfAgent, Time> first_changes{};
  std::map<std::string, LimitedTimes> limited_hosts{};  ///< Hosts without such a time are left out.

  /// The time of the last event in the trace. Unlike `last_event`, it includes those that cause no step.
  Time simulated_until() const { return std::max(last_event, metrics.last_passive_event); }
};

/// The end of a run or a rehearsal that is over, before an EndRule moves it.
RunEnd end_of_run(const Ending& ending, const Executor& executor);

/// Sets RunEnd::idle, and calls RunOptions::on_idle if it is true.
void record_idleness(const Simulation& simulation, const Executor& executor, const RunOptions& options, RunEnd& end);

/// Requires that the executor has concluded, and that the observers have seen all events.
RunResult collect_result(const RunParts& parts, const RunOptions& options, Executor& executor, UsageSampler& usage);

}  // namespace conclave

// Runs a scenario on SimGrid, once: the engine is one per process and its clock does not return to zero.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/checker.hpp"
#include "core/hash.hpp"
#include "simulator/engine/agents/behaviour_changes.hpp"
#include "simulator/engine/ending/end_rule.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/engine/run_cost.hpp"
#include "simulator/scenario/scenario.hpp"
#include "simulator/trace/counters/metrics.hpp"

namespace conclave {

/// Threads that a run may have at most.
inline constexpr unsigned kThreadsMax = 64;

class ComputationReader;
class EndForecastReader;
class LinkRateReader;
class PathReader;
struct Placement;
struct StepLog;

struct RunOptions {
  std::vector<Observer*> observers;  ///< borrowed; see the events in canonical order
  std::function<bool(Time)> poll{};  ///< called now and then with the simulated time; true ends the run early
  unsigned threads = 1;              ///< of the windowed executor
  bool aside = false;                ///< observers see the events on a thread of their own, while the run goes on
  EndRule* end_rule = nullptr;       ///< borrowed. RunEnd::at stays `stop_at` unless the rule moves the end
  bool end_rule_ends = true;         ///< if false, the run only records where the rule would have ended it
  /// An observer sets it when it has no more interests, so that the events that only it wanted are no longer built.
  /// Borrowed; not with `aside`.
  bool* interests_shrunk = nullptr;

  // These readers take what no event shows. They are borrowed, and each pointer may be null.
  FaultRecorder* faults = nullptr;  ///< It gets the scheduled cuts, and must be among the observers.
  LinkRateReader* link_rates = nullptr;
  ComputationReader* computations = nullptr;  ///< A rehearsal does not call it.
  StepLog* step_log = nullptr;                ///< A rehearsal does not fill it.
  EndForecastReader* end_forecast = nullptr;  ///< Only a judged run informs it.
  std::vector<PathReader*> path_readers{};    ///< Only a judged run informs them.
  /// They are called if the run ends idle (RunEnd::idle), while its agents still exist.
  std::vector<std::function<void()>> on_idle{};
};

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
  std::vector<Advisory> warnings;  ///< what of the platform does not count, a line each
  std::vector<Advisory> notes{};   ///< advice about the network model, a line each
  SettledPoint settled{};          ///< by RunOptions::end_rule, whether or not it has ended the run
  Time settled_at = kNever;        ///< the same time, if it has
  bool trace_omitted = false;      ///< for its size; set by whoever records the run
  /// The agents that `[leader]` at a given time has selected, by entry of `faults`. A group without a leader has none.
  std::multimap<std::uint32_t, AgentId> leaders_found{};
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

/// A platform that is ready to run: what is known before the first event, for the head of the trace.
struct RunPlan {
  std::string executor;
  std::string executor_reason;
  std::string simgrid_version;
  std::string network;  ///< the model and its parameters
  std::uint32_t hosts = 0;
};

/// A run for `inspection` is never started, so its constructor executes no agent.
enum class RunPurpose : std::uint8_t { start, inspection };

/// One run. The constructor finds the errors of the scenario against its platform; start() moves the clock.
class Run {
 public:
  /// Throws PlatformError. SimGrid aborts the process on some broken platform files, so files are tried in a child
  /// process first. So is the beginning of a run in which a link fault selects a leader (setup/named_leaders.hpp).
  explicit Run(const Scenario& scenario, RunPurpose purpose = RunPurpose::start);
  ~Run();
  const RunPlan& plan() const;
  const Placement& placement() const;
  /// The estimate of the fault-free deployment that the agents get.
  const NetworkEstimate& estimate() const;
  /// Scenario::resolved with the options that were derived from the estimate.
  Value resolved() const;
  /// One for each option that the user set to a value that cannot work.
  const std::vector<Advisory>& option_warnings() const;
  /// Advice from the derivation of options.
  const std::vector<Advisory>& option_notes() const;
  /// Requires that it has not been called before.
  RunResult start(const RunOptions& options);
  /// The number of events of start() so far. A poll may call it. It visits every agent.
  std::uint64_t events() const;
  /// These two are described in run_cost.hpp.
  std::uint64_t weighted_events() const;
  TrafficSoFar traffic_so_far() const;

  /// Runs a variant of the scenario, any number of times and without moving SimGrid's clock. Only faults, the seed, who
  /// is faulty and `heal_at` may differ. Messages take what they take in start(); a computation has a core for itself
  /// and a transfer the route.
  RunEnd rehearse(const Scenario& variant, const RunOptions& options) const;
  /// How long a message of no size takes between two agents.
  Duration latency(AgentId from, AgentId to) const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace conclave

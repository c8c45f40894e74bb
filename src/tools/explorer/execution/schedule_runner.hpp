// Executes a scenario under one schedule after another. For each execution it reports the violation, if any, the
// points at which further deviations can be injected, and the coverage.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "simulator/engine/run.hpp"
#include "simulator/scenario/scenario.hpp"
#include "tools/explorer/deviation.hpp"
#include "tools/explorer/execution/checked_execution.hpp"
#include "tools/explorer/execution/message_receivers.hpp"
#include "tools/explorer/execution/search_scenario.hpp"
#include "tools/explorer/execution/state_coverage.hpp"
#include "tools/explorer/execution/timer_probe.hpp"
#include "tools/explorer/generation/power_failures.hpp"

namespace conclave {

/// The messages of one sender with the same kind, view and slot, which a deviation can target.
struct InjectionPoint {
  AgentId from{};
  const RecordType* kind = nullptr;
  NumberFilter view;
  NumberFilter slot;
  std::uint64_t count = 0;                ///< the number of such messages
  const RecordType* statement = nullptr;  ///< the kind of the sender's signed statement, if one is nested in it
  bool of_layer = false;                  ///< a layer's own message, which the protocol never sees
  Time first{};                           ///< when the first of them was sent
  RecordPtr sample{};                     ///< the first of them, or an early one with more fields to alter
  std::vector<EarlyMessage> early{};      ///< the first of them on each link; set only by run_with_timers()
};

/// A change that an application has made to its files, after which it can be killed.
struct WritePoint {
  Time at{};
  AgentId agent{};
  std::uint64_t write = 0;  ///< see FileChanged
  std::uint64_t site = 0;   ///< a hash of the operation and its source line
};

/// The innermost record of a message that declares a role, or the innermost one if none does.
const Record& protocol_message(const Record& message);

/// A message with the phase `stream` and no role carries a piece of a byte stream. Its fields and its position among
/// the others change with any edit of the code that uses the stream.
bool is_stream_packet(const Record& message);

/// A situation on the way to disagreement, which the search counts and steers towards.
enum class CoverageGoal : std::uint8_t {
  view_change,      ///< an agent asked for a view change
  later_view,       ///< an agent proposed in a later view than the first
  decided_earlier,  ///< such a proposal followed a decision
  lonely_decision,  ///< such a proposal came when exactly one honest agent had decided
  double_proposal,  ///< two proposals of a Byzantine agent for one view and slot
  rival_votes,      ///< honest agents voted for two values of one slot
  vote_against,     ///< an honest agent voted for a value after a quorum for another was seen
  rival_quorums,    ///< honest agents saw quorums for two values of one slot
};
inline constexpr std::size_t kSituations = 8;
std::string_view describe(CoverageGoal situation);
inline constexpr std::uint32_t kFitnessMax = 3;

/// A schedule under which a check fails.
struct Counterexample {
  Schedule schedule;
  std::uint32_t check = 0;  ///< index into the scenario's checks
  std::string detail;
  std::optional<Time> cut_at;  ///< see Judgement
  Duration stop_at{};          ///< see Judgement
  SearchWorkload workload = SearchWorkload::concurrent;
  std::string generator;  ///< the generator of the schedule; empty for a single deviation
  auto members() { return std::tie(schedule, check, detail, cut_at, stop_at, workload, generator); }
};

struct Execution : Judgement {
  std::vector<InjectionPoint> injection_points;  ///< in order of first occurrence
  std::vector<CrashPoint> crash_points;          ///< in order of occurrence; empty without disks
  std::vector<WritePoint> write_points;          ///< in order of occurrence; complete only under AllFileChanges
  std::uint8_t situations = 0;                   ///< a bit for each CoverageGoal that was reached
  bool came_to(CoverageGoal situation) const { return situations >> static_cast<unsigned>(situation) & 1u; }
  /// How close the execution came to disagreement, from 0 to kFitnessMax.
  std::uint32_t fitness() const;
  /// A hash of each agent's kinds of messages, with their views and slots, and of its decisions. Swapping honest agents
  /// of one group does not change it.
  std::uint64_t coverage_hash = 0;
  std::vector<Time> moments;  ///< the times at which an agent sent or emitted a record, ascending
  ReachedStates states;
  std::vector<TimerSetting> timers;  ///< set by run_with_timers() and timers_until()
};

/// The search considers only this many views, because a bug that spans a few views can also occur in the first ones.
inline constexpr std::uint64_t kViewsOfInterest = 12;

/// The event limit of ScheduleRunner::timers_until().
inline constexpr std::uint32_t kSurveyedEvents = 2 * kEventsPerPoll;

class ScheduleRunner {
 public:
  /// Borrows all arguments. Requires at most kExploredAgentsMax agents. See as_faults() for `layered`.
  ScheduleRunner(const SearchVariant& searched, const PreparedRun& run, bool layered);

  /// The condition is evaluated before each execution, and repeatedly during a long one.
  void stop_when(StopCondition condition) { stop_ = std::move(condition); }
  /// From now on, run() skips the quiet end of an execution. `timeouts` are those of the TimerSurvey.
  void end_when_quiet(const std::vector<Duration>& timeouts);

  /// From now on, an execution is cut after this many events, unless it is extended.
  void limit_events(std::uint64_t most) { events_most_ = most; }

  /// Executes the scenario once without deviations, and does not extend the execution.
  Execution observe(Observer& observer);
  /// Executes the schedule. A failure counts only if judge_extended() confirms it.
  Execution run(const Schedule& schedule);
  /// Executes the schedule once and records its timers and the receivers of its messages. It does not extend the
  /// execution.
  Execution run_with_timers(const Schedule& schedule);
  /// The timers of an execution without checks or deviations, in which the agents of `cut_off` hear nothing. It
  /// ends at `end`, or is cut after kSurveyedEvents. Sets only `timers` and `cut_at`.
  Execution timers_until(Duration end, AgentSet cut_off, TimerProbe probe);

  const Scenario& scenario() const { return scenario_; }
  Duration hop() const { return hop_; }

 private:
  void change(const Schedule& schedule);
  void add_behaviour(Value entry);
  LinkFault link_fault(const Deviation& deviation) const;
  Execution execute(Observer* observer, std::optional<Duration> quiet, bool records_receivers = false);

  const SearchVariant& searched_;
  const Scenario& scenario_;
  const PreparedRun& run_;
  const bool layered_;
  StopCondition stop_ = [] { return false; };
  Scenario variant_;
  Duration hop_{};  ///< the longest latency between two agents
  std::vector<std::uint32_t> instances_ = instances_by_agent(scenario_);
  std::optional<Duration> quiet_;
  std::uint64_t events_most_ = kExecutionEventsMax;
};

}  // namespace conclave

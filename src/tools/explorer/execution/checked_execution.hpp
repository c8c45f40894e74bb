// Executes a scenario once with its checkers, without advancing SimGrid's clock. judge_extended() distinguishes work
// that is late from work that is stuck.
#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <optional>
#include <vector>

#include "core/checker.hpp"
#include "core/reporting.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/run/judge/agent_scope.hpp"
#include "simulator/run/results/verdicts/run_verdict.hpp"
#include "tools/explorer/execution/search_scenario.hpp"

namespace conclave {

/// The event limit of one execution, which stops a protocol that loops.
inline constexpr std::uint64_t kExecutionEventsMax = 1u << 20;
/// An execution evaluates its StopCondition once in this many events.
inline constexpr std::uint64_t kEventsPerPoll = 4096;

/// Evaluated before each execution, and repeatedly during a long one.
using StopCondition = std::function<bool()>;
/// An execution was abandoned, because its StopCondition became true.
struct ExecutionStopped : std::exception {};

struct Failure {
  std::uint32_t check = 0;  ///< index into the scenario's checks
  Verdict verdict;
  std::vector<std::string> state_changes{};  ///< the last state changes that the checker saw; see kStateChanges
  /// True if the same check has failed, with the same agents and things as its subject.
  bool same_as(const Failure& other) const;
};

struct Judgement {
  std::optional<Failure> failure;
  std::vector<std::uint32_t> vacuous;   ///< the indices of the checks that examined nothing
  Duration stop_at{};                   ///< the length of the execution that gave this judgement
  std::optional<Time> cut_at;           ///< when the event limit stopped the execution, if it did
  std::uint64_t events = 0;             ///< rounded down to a multiple of kEventsPerPoll
  std::vector<RunAdvisory> advisories;  ///< only after CheckedExecution::collect_advisories()
  std::vector<ReachedCode> reached;     ///< only after CheckedExecution::collect_advisories()
};

class CheckedExecution {
 public:
  /// Takes the faults and the seed from `variant`, and the checks from `timed`. Sets `variant.stop_at` to that of
  /// `timed`. Borrows all arguments.
  CheckedExecution(const PreparedRun& run, Scenario& variant, const Scenario& timed);

  /// The roster for the observers that guide a search. A suspect is faulty from the moment that its fault triggers.
  const Roster& roster() const { return scope_.planned_roster(); }
  /// Ends the execution early (run/judge/settled_end.hpp) once `quiet` has passed since `heal_at`, the faults of
  /// `timed` and the last emitted event. Work that is still open then fails its check. Has no effect unless all
  /// components have the trait `idle_when_silent`.
  void end_when_quiet(Duration quiet) { quiet_ = quiet; }
  /// Interrupts the execution at this time, so the checks do not judge liveness.
  void end_at(Duration end) {
    variant_.stop_at = end;
    ends_early_ = true;
  }
  void limit_events(std::uint64_t most) { events_most_ = most; }
  /// Also asks the checkers and the warning sources for their warnings and notes.
  void collect_advisories() { advises_ = true; }

  /// Call it once. Only the check `wanted` can fail, if that is set. Throws ExecutionStopped.
  Judgement run(std::vector<Observer*> observers, const StopCondition& stop,
                std::optional<std::uint32_t> wanted = std::nullopt);

 private:
  const PreparedRun& run_;
  Scenario& variant_;
  const Scenario& timed_;
  AgentScope scope_;
  std::optional<Duration> quiet_;
  bool ends_early_ = false;
  bool advises_ = false;
  std::uint64_t events_most_ = kExecutionEventsMax;
};

/// False if more time can undo a failure of this check.
bool failure_is_final(const Scenario& scenario, std::uint32_t check);

/// Executes the variant until `searched.extended_stop`. If it fails while a pending timer may still complete the work,
/// it is executed again past that timer, a limited number of times. Throws ExecutionStopped.
Judgement judge_extended(const PreparedRun& run, Scenario& variant, const SearchVariant& searched,
                         const StopCondition& stop, std::optional<std::uint32_t> wanted = std::nullopt);

/// The longest latency between two agents. In a large roster, only pairs with one of the first kExploredAgentsMax
/// agents are compared.
Duration longest_latency(const PreparedRun& run, const Roster& roster);

}  // namespace conclave

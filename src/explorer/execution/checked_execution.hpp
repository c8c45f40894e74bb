// One execution of a scenario under its checks, without moving SimGrid's clock, and the rule for work that is late.
#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <optional>
#include <vector>

#include "core/checker.hpp"
#include "core/reporting.hpp"
#include "engine/run.hpp"
#include "explorer/execution/search_scenario.hpp"
#include "run/results/run_verdict.hpp"

namespace conclave {

/// Events that one execution may have at most: a protocol that runs in circles is stopped there.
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
  std::vector<std::string> state_changes{};  ///< the last ones that the checker has seen; see kStateChanges
  /// The same checker has failed on the same things and agents.
  bool same_as(const Failure& other) const;
};

struct Judgement {
  std::optional<Failure> failure;
  std::vector<std::uint32_t> vacuous;   ///< checks that examined nothing, by index
  Duration stop_at{};                   ///< of the execution that decided
  std::optional<Time> cut_at;           ///< it had kExecutionEventsMax events by then, and was stopped
  std::uint64_t events = 0;             ///< rounded down to a multiple of kEventsPerPoll
  std::vector<RunAdvisory> advisories;  ///< only after CheckedExecution::collect_advisories()
  std::vector<ReachedCode> reached;     ///< likewise
};

class CheckedExecution {
 public:
  /// `variant` has the faults and the seed, and gets the length of `timed`, which has the checks. Borrows all.
  CheckedExecution(const Run& run, Scenario& variant, const Scenario& timed);

  /// For observers. As in a timed run, a suspect is faulty from the moment that its fault triggers.
  const Roster& roster() const { return changing_ ? *changing_ : variant_.roster; }
  /// Ends the execution by the rule of run/judge/settled_end.hpp, once `heal_at` and the faults of `timed` are this
  /// long past, and so is the last emitted event. Work that is open then fails its check. Has no effect unless all
  /// components are idle when silent.
  void end_when_quiet(Duration quiet) { quiet_ = quiet; }
  /// Interrupts the execution at this time, so the checks do not judge liveness.
  void end_at(Duration end) { variant_.stop_at = end, ends_early_ = true; }
  void limit_events(std::uint64_t most) { events_most_ = most; }
  /// Also asks the checkers and the warning sources for their warnings and notes.
  void collect_advisories() { advises_ = true; }

  /// Call it once. Only the check `wanted` can fail, if that is set. Throws ExecutionStopped.
  Judgement run(std::vector<Observer*> observers, const StopCondition& stop,
                std::optional<std::uint32_t> wanted = std::nullopt);

 private:
  const Run& run_;
  Scenario& variant_;
  const Scenario& timed_;
  std::optional<Roster> changing_;
  std::optional<Duration> quiet_;
  bool ends_early_ = false;
  bool advises_ = false;
  std::uint64_t events_most_ = kExecutionEventsMax;
};

/// False if more time can undo a failure of this check.
bool failure_is_final(const Scenario& scenario, std::uint32_t check);

/// Judges the variant in the extended execution. While it fails and a timer is pending that may still complete the
/// work, it is judged again in one that outlasts that timer. Throws ExecutionStopped.
Judgement judge_extended(const Run& run, Scenario& variant, const SearchVariant& searched, const StopCondition& stop,
                         std::optional<std::uint32_t> wanted = std::nullopt);

/// Between two agents. Of a large roster, only the first agents are compared with all others.
Duration longest_latency(const Run& run, const Roster& roster);

}  // namespace conclave

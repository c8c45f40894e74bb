// A checker judges a run by its events. It keeps its own model of the truth and never sees an agent's state.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/advisory.hpp"
#include "core/crypto.hpp"
#include "core/estimates/ideal_network.hpp"
#include "core/event.hpp"
#include "core/options/time_window.hpp"
#include "core/roster.hpp"
#include "core/time.hpp"

namespace conclave {

class FaultRecorder;
class RunContext;
class WorkRecorder;
struct RunLogs;

/// What a checker or an outcome may know before the run.
struct RunFacts {
  const Roster& roster;
  std::uint64_t seed;
  Time heal_at;  ///< from here on the network delivers; kStartOfRun when nothing is broken
  Time stop_at;  ///< the run ends here at the latest
  SignatureScheme signatures = SignatureScheme::ed25519;  ///< with the seed they give the public keys
  const NetworkEstimate& estimate = ideal_network();      ///< see core/estimate.hpp
  /// Records the run's faults for all observers (observe/fault_timeline.hpp). Without it, each records them itself.
  FaultRecorder* faults = nullptr;
  /// Holds the sources of the run's work ledger (ledgers/work_recorder.hpp). Without it, each reader keeps its own.
  WorkRecorder* work = nullptr;
  /// What shipped components ask the run (ledgers/run_context.hpp). It is null if there is no run.
  RunContext* run = nullptr;
};

/// How the run came to its end.
struct RunEnd {
  Time at;
  bool interrupted;  ///< by the user: promises about the whole run cannot be judged
  /// The period that every share refers to: from the first offer to the end of the last work. It is set for outcomes.
  TimeWindow measured{};
  /// No message, timer, request, computation or restart is pending, so a longer run would have had no more events.
  bool idle = false;
  /// What the engine records beside the events (ledgers/run_logs.hpp). It is null in a search.
  const RunLogs* logs = nullptr;
};

/// An event by its place in the stream, which is also how the trace calls it.
struct EventPlace {
  EventPlace() = default;
  EventPlace(const Event& event) : time(event.time), agent(event.agent), number(event.number) {}
  Time time{};
  AgentId agent = kNobody;
  std::uint64_t number = 0;
};

/// Such as {"slot", 7}. The words outlive the checker.
using Things = std::vector<std::pair<std::string_view, std::uint64_t>>;

/// What a verdict is about, for programs: searches, reports, tests.
struct Subject {
  std::vector<AgentId> agents;     ///< who did it first
  Things things;                   ///< by their numbers
  std::vector<EventPlace> events;  ///< that show it
};

/// The kinds of failure for which a report follows the unit of work that the subject names.
inline constexpr std::string_view kLateWork = "late";                ///< it ended after its deadline
inline constexpr std::string_view kUnfinishedWork = "unfinished";    ///< it had not ended by its deadline
inline constexpr std::string_view kFailedWork = "failed";            ///< it was given up or lost
inline constexpr std::string_view kUnstartedWork = "never_started";  ///< it was offered, and its owner never began it

/// A checker's cases by their result. Only `held` is evidence for the property.
struct CaseCounts {
  std::uint64_t held = 0;  ///< and could have failed
  std::uint64_t violated = 0;
  std::uint64_t excused = 0;      ///< the property demands nothing of them, for example because of a fault
  std::uint64_t undecided = 0;    ///< the run ended before their deadline, or does not show their result
  Time decided_at = kStartOfRun;  ///< the latest deadline of an undecided case, if one has a deadline
  Time unserved_since = kNever;   ///< of a liveness check, if the system has stopped serving
};

struct Verdict {
  bool holds = true;
  std::string detail;                     ///< the story: what was checked, or what went wrong, when and where
  std::optional<std::uint64_t> judged{};  ///< cases that were looked at; nothing from a checker that does not count
  Subject subject{};                      ///< of a violation
  /// How it failed, in snake case. If it is empty, the results say `holds`, `vacuous` or `violation`.
  std::string kind{};
  NamedValues values{};  ///< the facts behind `detail`
  /// The property is an upper bound that a run without cases meets, so a count of 0 does not make the check vacuous.
  bool holds_without_cases = false;
  /// Without it, each of `judged` counts as a case that could have failed.
  std::optional<CaseCounts> cases{};
};

inline Verdict with_cases(Verdict verdict, const CaseCounts& cases) {
  verdict.cases = cases;
  return verdict;
}

class Checker : public Observer {
 public:
  EventKinds interests() const override { return {EventKind::emitted}; }
  virtual Verdict conclude(const RunEnd& end) = 0;
  /// Valid after conclude(). A run prints each after the checker's name, and the warnings only if the verdict holds.
  virtual Advisories advisories() const { return {}; }
  /// The texts of advisories(). A checker can override these instead, and its texts get the kind kOtherAdvisory.
  virtual std::vector<std::string> warnings() const { return texts_of(advisories().warnings); }
  virtual std::vector<std::string> notes() const { return texts_of(advisories().notes); }
};

}  // namespace conclave

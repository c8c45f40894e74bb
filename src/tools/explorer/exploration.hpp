// A whole exploration: prepares a scenario, searches for a violation, shrinks it, confirms it on the timed engine and
// writes it as a counterexample.
//
//   - Prepare. The scenario first runs as written, and a failure there goes directly to shrinking. Otherwise a
//     TimerSurvey measures its timers. The search then loads variants with few requests, a time `heal_at` at which link
//     faults end, and time to recover.
//   - Bound the faults. The Adversary is the fault model, and confines every schedule.
//   - Generate (search.hpp). Some jobs enumerate single deviations. In the others, a generator derives a schedule from
//     a parent schedule, which may be empty, and from the messages and timers of that parent's execution.
//   - Execute. ScheduleRunner adds the schedule's faults and calls rehearse() with the checkers, but without outcomes.
//     This leaves SimGrid's clock alone, so one process executes many schedules. Messages and transfers take their
//     usual time, but computations and flows do not share cores or links. A failure counts only if it persists in a
//     longer execution, because work may merely be late.
//   - Keep new coverage. A schedule that reaches new features joins the Corpus, from which later generations choose
//     their parents.
//   - Shrink. The first violation ends the search. shrinking/exact_shrinking.hpp removes the faults that the failure
//     does not need, and rewrites the others to name messages and steps instead of probabilities and times.
//   - Confirm. An ordinary run checks the result, and runs with other seeds and latencies test its robustness
//     (shrinking/finding.hpp). Further searches may replace a long or fragile counterexample.
//
// A search should not pass a scenario that `conclave run --strict` fails, so the unstated warnings of the run as
// written fail `--strict`. The advisories of the searched executions are only counted, for this call alone. A deadlock
// or a missing `await` in Python code is a mistake under any fault, so every execution has the check `no_mistakes`. The
// scenario's `strict` replaces that check as `--strict` does.
//
// The first violation goes to the standard error before it is shrunk, also with `--json`, so it can differ from the
// result. A search without a counterexample has warnings if it was too shallow, for example if it never reached a view
// change or no fault outlasted the longest timer.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "tools/explorer/adversary.hpp"
#include "tools/explorer/execution/execution_advisories.hpp"
#include "tools/explorer/search_state.hpp"
#include "tools/explorer/shrinking/exact_counterexample.hpp"

namespace conclave {

struct ExplorationOptions {
  std::string file;
  std::uint64_t schedules = 0;      ///< 0 for the default of SearchOptions
  std::uint64_t seconds = 0;        ///< the limit of wall-clock time; 0 for none
  std::uint64_t step_seconds = 20;  ///< the CPU time after which a step counts as endless
  std::uint64_t requests = 2;       ///< the most requests per client in the concurrent workload
  AdversaryOptions faults;
  std::uint64_t seed = 1;
  unsigned jobs = 1;
  std::string method = "all";
  std::string state;  ///< the file in which progress is saved, if any
  std::vector<std::string> set;
  std::string out = "found.yaml";
  /// The user has not chosen `out`, so it gets a number if it would replace an edited file or another's counterexample.
  bool has_default_name = false;
  bool regression = false;  ///< see expect_pass()
  bool strict = false;      ///< a warning that no fault excuses is a violation
  /// Set by `conclave test`. The exploration then shrinks only the first finding, writes only `out`, and throws
  /// SavedCrash.
  bool as_test = false;
};

/// The options that the section `explore` of a file states, after the overrides `set`. Nothing if it has no valid one.
/// Throws UserError for an unknown generator.
std::optional<ExplorationOptions> stated_exploration(const std::string& file, const std::vector<std::string>& set);

/// An execution has crashed or does not end, and `file` holds its scenario.
struct SavedCrash : std::runtime_error {
  SavedCrash(const std::string& message, std::string saved_in) : runtime_error(message), file(std::move(saved_in)) {}
  std::string file;
};

struct Finding : FailingScenario {
  std::optional<Counterexample> origin;      ///< as the search found it; nothing if the scenario fails as written
  std::optional<ExactCounterexample> exact;  ///< nothing if the faults are still those of `origin`
  std::size_t deviations = 0;                ///< the faults that the search has added, after shrinking
  std::optional<std::uint64_t> seed;         ///< the run's seed, unless it is the scenario's
  bool confirmed = true;                     ///< a timed run has confirmed the failure
  std::vector<std::string> at_no_return;     ///< the events at the point of no return
  std::optional<Value> good;                 ///< the closest scenario that passes
  std::uint64_t further_searches = 0;        ///< the searches that it took to replace the first finding
  std::string doubt{};                       ///< why it is not confirmed, unless a limit was the reason
  std::optional<std::uint64_t> budget{};     ///< the budget of the first finding; see SearchResult
  std::string file{};                        ///< where it has been written
};

struct ExplorationResult {
  Adversary adversary;
  SearchState state;
  std::vector<std::string> relaxed, changed;  ///< see SearchScenario and scenario_changes()
  double search_s = 0;
  std::vector<std::string> warnings{};
  std::optional<Finding> found{};
  SeenAdvisories advisories{};  ///< the executions' advisories, and the notes of the scenario as written
  std::vector<ExpectationResult> missed_expectations{};  ///< missed by the scenario as written
  bool tried_nothing = false;                            ///< see SearchResult
  std::vector<std::string> checks{};                     ///< the distinct names of the checks that the search applies
  std::string untested{};                                ///< see WrittenRun
};

/// The file for Finding::good.
std::string good_file(const std::string& out);

/// Returns nothing if an interrupt came before the search. Throws UserError and EndlessExecution.
std::optional<ExplorationResult> explore(const ExplorationOptions& options, const ExplorationMonitor& monitor);

}  // namespace conclave

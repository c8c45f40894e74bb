// The last stage of `explore` and `shrink`: makes a counterexample exact, explains it, and tests how robust it is. Each
// part runs in a child process, so this process must have no SimGrid engine.
//
// Users keep counterexamples as regression tests. A random fault depends on the number of each message, so one further
// message in the protocol makes it affect others, and the test passes although the bug remains. A crash at a fixed time
// misses its step if a latency changes. The search still uses such faults, because they find the most bugs, and this
// stage rewrites them to name messages and steps. It works on entries of `faults` and reads them with the loader, so it
// needs no knowledge of the search, and cannot produce a file that the loader rejects.
//
// Random streams that are keyed by the content of a message would survive an unrelated message, but would change all
// fingerprints and explain nothing. A recorded order of deliveries would break at any change of the protocol. An exact
// counterexample can still depend on the latencies or on the seed, which test_robustness() reports.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "simulator/run/trials/verdict_tally.hpp"
#include "tools/explorer/adversary.hpp"
#include "tools/explorer/search_control.hpp"
#include "tools/explorer/shrinking/fault_causes.hpp"
#include "tools/explorer/shrinking/no_return.hpp"

namespace conclave {

/// How long each stage may outlast the time limit or an interrupt.
inline constexpr double kNoReturnGraceSeconds = 2, kShrinkGraceSeconds = 10, kExplainGraceSeconds = 12,
                        kConfirmGraceSeconds = 15;

struct ExactOptions {
  const Adversary* model = nullptr;    ///< see shrink_exactly()
  const FaultList* own = nullptr;      ///< if set, a complete result gets a point_of_no_return() with this list
  Duration time_limit = kNoTimeLimit;  ///< the wall-clock time after which it returns the best case so far
};

struct ExactCounterexample {
  FaultCase failing;
  std::string detail;
  Duration stop_at{};          ///< see Judgement
  std::optional<Time> cut_at;  ///< see Judgement
  bool complete = false;       ///< no limit ended the shrinking
  bool random = false;         ///< a link fault draws random numbers
  std::vector<FaultStory> causes{};
  std::optional<NoReturn> no_return{};
  std::optional<Duration> over_at{};  ///< by then a final failure has happened, and the faults that end have ended
  auto members() { return std::tie(failing, detail, stop_at, cut_at, complete, random, causes, no_return, over_at); }
};

/// Returns nothing if the case does not fail without the timed engine, or if a trial crashes.
std::optional<ExactCounterexample> make_exact(const TrialSubject& subject, const FaultCase& failing,
                                              const ExactOptions& options, const SearchControl& control);

/// Whether the check failed in both runs of each kind; nothing if that was not tried.
struct Robustness {
  std::optional<bool> other_seeds, other_latencies;
};

/// A counterexample as `explore` and `shrink` return it.
struct FailingScenario {
  Value document;  ///< with an `expect` section that names the failure
  std::string check;
  std::string detail;
  bool complete = true;            ///< no limit ended the shrinking
  std::vector<FaultStory> causes;  ///< Each fault has one, if the faults were explained.
  Robustness held;
  bool repeats = true;    ///< false if the same execution has also passed
  StatusCounts trials{};  ///< the statuses of the timed runs that `shrink` has tried
};

/// The warning for a failure that does not repeat.
inline constexpr std::string_view kNotDeterministic =
    "the failure does not repeat, so the code under test is not deterministic. The usual causes are iteration over a "
    "set of objects that are hashed by their address, `id()` or pointers as keys, and state that outlives a run in "
    "installed modules, static variables or files";

/// The remark for a counterexample that has faults, but no `causes`.
inline constexpr std::string_view kNotExplained =
    "the faults are not explained, because their trials crashed, reached a limit or did not show the failure";

/// Runs the scenario on the timed engine with 2 other seeds, and with 1% more and 1% less latency. The latencies of a
/// platform file are not changed. The document is loaded as if it stood in `file`.
Robustness test_robustness(const FailingScenario& failing, const std::string& file, const SearchControl& control,
                           Duration time_limit = kNoTimeLimit);

}  // namespace conclave

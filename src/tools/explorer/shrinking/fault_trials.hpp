// Executes a failing scenario with other lists of faults, and reports whether it still fails.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <tuple>

#include "tools/explorer/execution/checked_execution.hpp"
#include "tools/explorer/shrinking/named_faults.hpp"

namespace conclave {

/// The inputs that vary between the executions of one scenario.
struct FaultCase {
  FaultList faults;
  std::uint64_t seed = 0;
  auto members() { return std::tie(faults, seed); }
};

struct TrialSubject {
  const Scenario& scenario;
  std::uint32_t check = 0;  ///< the index of the failing check
  /// If set, `scenario` is its `quick` scenario, and late work gets an extended execution.
  const SearchVariant* searched = nullptr;
};

/// Every method that executes the scenario can throw ExecutionStopped.
class FaultTrials {
 public:
  /// Creates the process's SimGrid engine. Borrows what the subject refers to.
  FaultTrials(const TrialSubject& subject, StopCondition stop);

  /// Executes the case in full. Its failure, if any, becomes the reference for fails_alike().
  const Judgement& establish(const FaultCase& tried);
  /// The judgement of the last case that was passed to establish(), or for which fails_alike() returned true.
  const Judgement& judgement() const { return judgement_; }
  /// True if the check fails on the same subject as the reference. A final failure (see is_final()) must also occur
  /// about as early, but in a search it may have any subject.
  bool fails_alike(const FaultCase& tried);
  /// Until the next establish(), fails_alike() takes late work for failed, so the caller must verify its result.
  /// Returns false and changes nothing unless extended executions of the case cost more, and the short one fails alike.
  bool defer_extensions(const FaultCase& established);
  /// Whether the check fails at all. Without `extend`, work that is late counts as failed.
  bool fails(const FaultCase& tried, bool extend = false);
  /// Executes the case up to the same horizon as fails_alike(), and returns its log. The log is empty if the faults are
  /// invalid.
  std::unique_ptr<ExecutionLog> log(const FaultCase& tried);

  /// True if no continuation of the execution can undo the reference failure, as with a safety violation.
  bool is_final() const { return final_; }
  /// Finds by bisection a time shortly after a final failure has occurred.
  Duration failed_by(const FaultCase& failing);

  const Scenario& scenario() const { return subject_.scenario; }
  bool in_search() const { return subject_.searched != nullptr; }
  Duration hop() const { return hop_; }
  /// The work so far: one for each execution, and one for each kEventsPerPoll events. Long lists of faults count
  /// several times, because each message is compared with each entry.
  std::uint64_t cost() const { return cost_; }

 private:
  std::optional<Scenario> variant_of(const FaultCase& tried) const;
  Judgement judge(const FaultCase& tried, bool extend, std::optional<Duration> end = std::nullopt);
  bool is_alike(const Judgement& judged) const;

  const TrialSubject subject_;
  const PreparedRun run_;
  const Duration hop_;
  const StopCondition stop_;
  std::uint64_t cost_ = 0;
  std::uint64_t cost_per_poll_ = 1;  ///< the cost of one poll in the current execution
  Judgement judgement_;
  bool final_ = false;
  bool defers_extensions_ = false;
  /// When trials end: 2 to 4 times the time of the reference failure, if it is final.
  std::optional<Duration> horizon_;
};

}  // namespace conclave

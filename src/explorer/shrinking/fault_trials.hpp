// Executes a failing scenario with other lists of faults, and tells whether it still fails.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <tuple>

#include "explorer/execution/checked_execution.hpp"
#include "explorer/shrinking/named_faults.hpp"

namespace conclave {

/// All that makes one execution of a scenario differ from another.
struct FaultCase {
  FaultList faults;
  std::uint64_t seed = 0;
  auto members() { return std::tie(faults, seed); }
};

struct TrialSubject {
  const Scenario& scenario;
  std::uint32_t check = 0;                  ///< the one that fails, by index
  const SearchVariant* searched = nullptr;  ///< if set, `scenario` is its quick one, and late work is no failure
};

/// All members that execute throw ExecutionStopped.
class FaultTrials {
 public:
  /// Creates the process's SimGrid engine. Borrows what the subject refers to.
  FaultTrials(const TrialSubject& subject, StopCondition stop);

  /// The full judgement. Its failure, if any, is the one that fails_alike() compares with from now on.
  const Judgement& establish(const FaultCase& tried);
  /// Of the last case that was established or failed alike.
  const Judgement& judgement() const { return judgement_; }
  /// Whether the check fails on the same subject. A final failure must come about as early as the established one,
  /// and may have any subject in a search.
  bool fails_alike(const FaultCase& tried);
  /// Whether the check fails at all. Without `extend`, work that is late counts as failed.
  bool fails(const FaultCase& tried, bool extend = false);
  /// Empty if the faults are invalid. It ends where fails_alike() does.
  std::unique_ptr<ExecutionLog> log(const FaultCase& tried);

  /// The established failure stands, however the execution continues.
  bool is_final() const { return final_; }
  /// A time soon after a final failure, by which it has happened.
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
  const Run run_;
  const Duration hop_;
  const StopCondition stop_;
  std::uint64_t cost_ = 0;
  std::uint64_t cost_per_poll_ = 1;  ///< of the current execution
  Judgement judgement_;
  bool final_ = false;
  std::optional<Duration> horizon_;  ///< 2 to 4 times as long as the established failure takes, if that is final
};

}  // namespace conclave

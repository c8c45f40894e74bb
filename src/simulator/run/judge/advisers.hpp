// Asks the warning sources and the checkers of an execution for their warnings and notes. A timed run and an execution
// of a search both use it, so they say the same.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "core/reporting.hpp"
#include "simulator/run/judge/checker_set.hpp"

namespace conclave {

/// The warning sources of the scenario's families.
class WarningSources {
 public:
  /// Creates the sources, and adds them to the observers of a run.
  WarningSources(const Scenario& scenario, RunOptions& options);
  /// Requires that the checkers have concluded, because users' checkers can cause warnings.
  void advise(const RunFacts& facts, Advisories& advisories) const;
  /// Requires that the checkers have concluded.
  std::vector<ReachedCode> reached() const;

 private:
  std::vector<std::unique_ptr<WarningSource>> sources_;
};

/// Returns the checker's warnings and notes, including those that it gives as bare texts. Requires that it has
/// concluded.
Advisories advisories_of(const Checker& checker);

/// Appends the notes of all checkers, and the warnings of those whose verdict holds. `results` are their verdicts.
void add_checker_advisories(const CheckerSet& checkers, std::span<const CheckResult> results, Advisories& advisories);

}  // namespace conclave

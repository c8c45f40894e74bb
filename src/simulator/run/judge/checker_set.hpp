// The checkers of one execution, and the terms and facts for their rulings. Every driver uses it.
//
// A user's checker can hold a shipped one, which is then no member of this set. The holder can select or translate the
// records that it hands to a safety checker, and must hand it all kinds of its `interests` that it should know of. The
// held checker learns of the run's faults and of its end through the RunFacts and the RunEnd, or copies of them.
//
// The run derives and reads options, such as the `within` of `progress`, only for the checks that it lists. So neither
// a derived end nor a search waits for a long `within` that only a held checker knows. The run then fails as untested
// unless it states `stop_at`, and the search can miss a stall. A search also adds its last request only for a listed
// `delivery_recovery`.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "simulator/run/judge/check_result.hpp"

namespace conclave {

class InstanceService;
class RunInstances;
struct RunOptions;
struct Scenario;

/// Whether an agent of the scenario runs a protocol or layer of the family. True for the family `any`.
bool has_family(const Scenario& scenario, std::string_view family);

class CheckerSet {
 public:
  /// Creates the scenario's checkers. Borrows the scenario, and what `facts` refers to.
  CheckerSet(const Scenario& scenario, const RunFacts& facts) : CheckerSet(scenario, facts, facts.roster) {}
  /// Creates them for a driver with an AgentScope, whose two rosters are `facts.roster` and `planned`.
  CheckerSet(const Scenario& scenario, const RunFacts& facts, const Roster& planned);
  /// Checks without a scenario, for drivers that test single steps or the checkers themselves. They read the verdicts
  /// as reported.
  CheckerSet(std::span<const CheckerCatalog::Chosen> checks, const RunFacts& facts);

  /// Adds the checkers to the observers of a run, and connects the contexts of the checkers and outcomes to it.
  void subscribe(RunOptions& options) const;
  /// Shows recorded events to the checkers that are interested in them.
  void replay(std::span<const Event> events);
  /// Returns the results in the order of the checks. A driver that has the accounts of the run's work passes `service`.
  /// Call it once.
  std::vector<CheckResult> conclude(const RunEnd& end, const InstanceService* service = nullptr);
  /// Returns the checker at this position among the checks.
  const Checker& operator[](std::size_t check) const { return *checkers_[check]; }
  /// The instances of the run's families, to which outcomes can be added before subscribe().
  RunInstances& instances() const { return *instances_; }

 private:
  void add_observers(std::vector<Observer*>& observers) const;
  CheckResult conclude_check(std::size_t check, const CheckTerms& terms, const RunEnd& end,
                             const InstanceService* service);

  const Scenario* scenario_ = nullptr;
  std::shared_ptr<RunInstances> instances_;  ///< outlives the checkers, which borrow from it
  std::vector<std::string> names_;
  std::vector<std::unique_ptr<Checker>> checkers_;
};

}  // namespace conclave

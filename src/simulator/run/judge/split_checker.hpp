// One check of a run whose family has several parts: a checker for each part, and the combination of their verdicts.
//
// The check is violated if one instance violates it. Otherwise it is vacuous if one instance to which it applies gave
// it no evidence, because the others say nothing about that one. Otherwise it holds.
//
// A check that belongs to one protocol, such as `reliable_broadcast`, skips instances without that protocol. A check
// that examines faults and repairs, such as `failure_detection`, is tested if one instance has a case.
// `accountability`, `job_stop` and a delivery check with the option `group` see the whole run.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "simulator/run/judge/check_result.hpp"
#include "simulator/run/judge/run_instances.hpp"

namespace conclave {

/// The verdict for one part of a run, or for several together, with the stop of their service.
struct PartResult {
  Verdict verdict;
  std::optional<UnservedWork> unserved{};

  CheckFinding finding() const { return finding_in(verdict, {}, {.unserved = unserved}); }
};

class SplitChecker final : public Checker {
 public:
  /// Adds a checker to each part. Borrows the instances and the parts. The parts of one instance must be adjacent.
  SplitChecker(const CheckerCatalog::Chosen& check, const FamilyInstances& instances, std::span<RunPart* const> parts,
               RunContexts& contexts);

  /// The checkers of the parts get their events from the router.
  EventKinds interests() const override { return {}; }
  void observe(const Event&) override {}
  Verdict conclude(const RunEnd& end) override {
    return combine([&end](Checker& checker, const Roster&) { return PartResult{checker.conclude(end)}; }).verdict;
  }
  /// Combines the results that this function gives for the checkers of the parts.
  PartResult combine(const std::function<PartResult(Checker&, const Roster& part)>& conclude_part);
  Advisories advisories() const override;
  /// The verdict of each instance, which is valid after conclude(). It is empty if the family has one instance.
  const std::vector<InstanceVerdict>& verdicts() const { return verdicts_; }

 private:
  struct Piece {
    const RunPart* part;
    std::unique_ptr<Checker> checker;
  };

  /// False for groups outside every instance, and for an instance whose protocols cannot give the check a case.
  bool applies_to(const FamilyInstance* instance) const;

  const std::string name_;
  const FamilyInstances& instances_;
  const bool is_own_check_;  ///< some instance lists it in `own_checks`
  std::vector<Piece> pieces_;
  std::vector<InstanceVerdict> verdicts_;
};

}  // namespace conclave

// One check of a run: the verdict as its checker reported it, what else is known, and the ruling that follows.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "simulator/run/judge/ruling.hpp"

namespace conclave {

/// The verdict of a check for one instance of its family.
struct InstanceVerdict {
  std::string instance;
  CheckState state = CheckState::holds;
  std::optional<std::uint64_t> judged{};
  std::string detail{};
};

/// The ruling always follows from the other members. `shown_check.hpp` puts a result into words.
class CheckResult {
 public:
  /// A check that the run adds itself, such as `strict`, needs only a name and a verdict.
  CheckResult(std::string name, Verdict reported, const CheckTerms& terms = {}, CheckFacts facts = {},
              std::vector<InstanceVerdict> instances = {})
      : name_(std::move(name)),
        reported_(std::move(reported)),
        terms_(terms),
        facts_(std::move(facts)),
        instances_(std::move(instances)),
        ruling_(rule_on(reported_, terms_, facts_)) {}

  /// Returns this check with other facts, and the ruling that they give.
  CheckResult with(CheckFacts facts) const { return {name_, reported_, terms_, std::move(facts), instances_}; }

  const std::string& name() const { return name_; }
  /// Its `holds` does not say whether the check passes.
  const Verdict& reported() const { return reported_; }
  const CheckTerms& terms() const { return terms_; }
  const CheckFacts& facts() const { return facts_; }
  /// Returns the instances to which the check applies. There are none unless the family has several.
  const std::vector<InstanceVerdict>& instances() const { return instances_; }

  const Ruling& ruling() const { return ruling_; }
  bool passes() const { return ruling_.passes(); }
  bool violated() const { return ruling_.is_violated(); }
  CheckState state() const { return ruling_.state(); }

 private:
  std::string name_;
  Verdict reported_;
  CheckTerms terms_;
  CheckFacts facts_;
  std::vector<InstanceVerdict> instances_;
  Ruling ruling_;
};

}  // namespace conclave

// How the verdicts of a scenario's checks differ from the recorded ones, and whether its `expect` allows that.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "simulator/scenario/expectations/expect.hpp"
#include "tools/regression/test_expectations.hpp"

namespace conclave {

class VerdictChange {
 public:
  /// Without a record, all checks count as having passed. Under `strict`, `verdict: fail` allows no violation unless
  /// `expect` names a failing check.
  VerdictChange(const Expectation* recorded, const Expectation& found, const std::optional<Expect>& expect,
                bool strict);

  /// True if a check has become worse, and `expect` does not say so.
  bool is_regression() const { return regression_; }
  /// True if the record is a failure without the names of its checks.
  bool is_unknown() const { return unknown_; }
  /// Describes the changes. It is empty if nothing is known to have changed.
  std::string text() const;

 private:
  /// The names of the changed checks, by their new and old state.
  std::map<std::pair<CheckState, CheckState>, std::vector<std::string>, std::greater<>> changed_;
  std::vector<std::string> lost_;  ///< the checks that passed in the record, and that the run lacks
  bool regression_ = false;
  bool unknown_ = false;
};

}  // namespace conclave

// The second phase of a run's results: what its checkers have concluded.
#pragma once

#include <algorithm>
#include <vector>

#include "core/advisory.hpp"
#include "simulator/run/judge/check_result.hpp"

namespace conclave {

struct Verdicts {
  std::vector<CheckResult> checks{};
  Advisories advisories{};

  bool passed() const { return std::ranges::all_of(checks, &CheckResult::passes); }
};

}  // namespace conclave

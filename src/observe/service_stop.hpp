// The rule for "the system has stopped serving", which the work ledger and the liveness checkers share. It compares the
// final period without a completion with the latencies before it. docs/reference/advisories.md states the thresholds.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "observe/work_account.hpp"

namespace conclave {

struct ServiceStop {
  Time since{};            ///< from then on work was waiting, and none was completed
  std::uint64_t open = 0;  ///< units at the end of the run
  std::uint64_t shed = 0;  ///< units that expired or were refused after the last completion
};

/// What a checker knows beyond the units.
struct ServiceFacts {
  std::function<bool(const WorkUnit&)> is_excused{};
  /// The latest fault that can have stopped the system. It explains a silence better than a large request does.
  std::optional<Time> last_fault{};
  /// A unit fails when its owner stops waiting, so a dead system leaves failed units instead of open ones.
  bool fails_by_timeout = false;
};

/// Nothing if the system still served at `end`, or had nothing left to serve. Only a completion is service. Cancelled,
/// deferred and excused units do not wait for it, nor do failed ones by default. Takes at most two passes.
std::optional<ServiceStop> service_stop(const WorkAccount& account, Time end, const ServiceFacts& facts = {});

}  // namespace conclave

// The one rule that decides whether an instance has stopped serving. Checks and the work ledger share it.
//
//   1. Only a completed unit is service. One that starts and then expires, or is refused, is not.
//   2. The instance has stopped if it has completed nothing, or if work was left when all its servers went down.
//   3. It has stopped if several requests were offered and given up after a fault, and no later offer was completed.
//   4. It has stopped if, since its last completion, work has waited several times as long as it recently took.
//   5. An instance that was already shedding work must leave correspondingly more undone for 3 and 4.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "observe/work_account.hpp"

namespace conclave {

struct ServiceStop {
  Time since{};            ///< from then on work was waiting, and none was completed
  std::uint64_t open = 0;  ///< units at the end of the run
  std::uint64_t shed = 0;  ///< units that ended without a result after the last completion
};

/// What the caller knows beyond the units.
struct ServiceFacts {
  std::function<bool(const WorkUnit&)> is_excused{};
  /// The latest crash or cut that can have stopped the system. It explains a silence better than a large request does.
  std::optional<Time> last_fault{};
  /// A unit fails when its owner stops waiting, so a dead system leaves failed units instead of open ones.
  bool fails_by_timeout = false;
  /// Since when all servers of the instance are down; kNever if one is up. No unit is excused then.
  Time servers_down_since = kNever;
  /// When the planned faults begin, in ascending order. A caller gives them if it judges work that a sound system may
  /// fail or lose, such as a task that nobody bids for. Failed units then count too, but no unit does without a fault.
  std::optional<std::vector<Time>> fault_starts{};
  /// How many of the failed units have a partial result, which is service.
  std::uint64_t partly_served = 0;
};

/// Nothing if the system still served at `end`, or had nothing left to serve. Cancelled, deferred and excused units do
/// not wait for service, nor do failed ones by default. Takes at most three passes over the units.
std::optional<ServiceStop> service_stop(const WorkAccount& account, Time end, const ServiceFacts& facts = {});

}  // namespace conclave

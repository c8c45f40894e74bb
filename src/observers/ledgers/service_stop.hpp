// The one rule that decides whether an instance has stopped serving. Checks and the work ledger share it.
//
//   1. Only a completed unit is service. One that starts and then expires, or is refused, is not.
//   2. The instance has stopped if it has completed nothing, or if work was left when all its servers went down
//      permanently.
//   3. It has stopped if several requests were given up during or after a fault, and no later offer was completed.
//   4. It has stopped if, since its last completion, work has waited several times as long as it recently took.
//   5. An instance that was already shedding work must leave correspondingly more undone for 3 and 4.
//
// These are all the exceptions. Each prevents a false alarm, and can hide a stop of the same shape:
//
//   - Cancelled units never count. While a server is up, neither do deferred units and those that the caller excuses.
//   - A partial result is service, and so is the completion of an offer that was made after all servers went down.
//   - Rule 2 spares one or two requests that started and expired, because a scenario can be about that expiry.
//   - Rules 3 and 4 ignore a unit that a later offer has overtaken, because it is lost or large. Rule 2 does
//     so if the unit is still open.
//   - Rules 3 and 4 ignore a unit that was lost to a downtime or cut which has ended (WorkKind::has_lost()).
//   - Rule 3 needs a silence that is longer than the time for which older offers were still completed after the fault.
//   - Rule 4 needs a silence of more than a second. For one or two requests, and for timeouts, it also needs a
//     `last_fault` or a silence of a quarter of the run. A single request that has ended never suffices.
//   - Failed units count only with `fails_by_timeout` or `fault_periods`. With the latter, rules 3 and 4 need a fault
//     that was active at the last served offer, or first acted after it. Units that were already waiting then count
//     only if they have ended, and if at most two units were completed after that time.
//   - A live system can lose its last units to a fault under which it has served. So that fault explains only a stop
//     that leaves over 8 units undone, and over 8 times as many as were ever lost in a row before.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "observers/ledgers/work_account.hpp"

namespace conclave {

struct ServiceStop {
  Time since{};            ///< From this time on work was waiting, and none was completed.
  std::uint64_t open = 0;  ///< The number of open units at the end of the run.
  std::uint64_t shed = 0;  ///< The number of units that ended without a result after the last completion.
};

/// What the caller knows beyond the units.
struct ServiceFacts {
  std::function<bool(const WorkUnit&)> is_excused{};
  /// The latest crash or cut that can have stopped the system. It explains a silence better than a large request does.
  std::optional<Time> last_fault{};
  /// A unit fails when its owner stops waiting, so a dead system leaves failed units instead of open ones.
  bool fails_by_timeout = false;
  /// The time since which all servers of the instance are down for good, or else kNever. No unit is excused then.
  Time servers_down_since = kNever;
  /// Each fault's time from its first effect to its end, ordered by the former. A caller gives them if it judges work
  /// that a sound system may fail or lose, such as a task that nobody bids for. Failed units then count too, but no
  /// unit does without a fault.
  std::optional<std::vector<TimeWindow>> fault_periods{};
  /// How many of the failed units have a partial result, which is service.
  std::uint64_t partly_served = 0;
};

/// Returns nothing if the system still served at `end`, or had nothing left to serve. Cancelled, deferred and excused
/// units do not wait for service, nor do failed ones by default. Takes at most seven passes over the units.
std::optional<ServiceStop> service_stop(const WorkAccount& account, Time end, const ServiceFacts& facts = {});

}  // namespace conclave

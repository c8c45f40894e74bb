// The properties that a protocol or layer guarantees. A scenario with `promised_checks` runs their checkers, and one
// without `stop_at` lasts until they are decided.
//
//   const bool promised = declare_promises("paxos", {.checks = "agreement, validity", .timers = "timeout"});
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"
#include "core/value.hpp"

namespace conclave {

struct Deployment;

/// The promises of one component. Their texts must live as long as the process.
struct Promises {
  /// Computes a time from the component's resolved options and the size of its group.
  using TimeOf = Duration (*)(const Value& options, std::uint32_t agents);

  /// Checkers, separated by commas. Each can be followed by ` if CONDITION` (core/setting_scope.hpp).
  /// The condition `byzantine is true` holds if an agent of the group has a behaviour that is not benign. To promise
  /// nothing, declare an empty text, or in Python an empty list.
  std::string_view checks{};
  /// The options for which recovery from a fault can wait, separated by commas. Dots separate sections. Liveness bounds
  /// follow them, and the timers that the component's traits name.
  std::string_view timers{};
  /// The time by which a protocol that creates work without a workload has created all of it.
  TimeOf creates_work_until = nullptr;
  /// The longest time that its work or its detection of a fault can take, if that exceeds a few timers.
  TimeOf longest_bound = nullptr;
  /// Replaces `longest_bound` if that time depends on the faults. At most `faulty` of the group's agents fail.
  Duration (*bound_for_faults)(const Value& options, std::uint32_t agents, std::uint32_t faulty) = nullptr;
  /// The longest time that the messages of one change of leader take, if the protocol's timers do not cover it.
  Duration (*leader_change)(const Value& options, const Deployment& deployment) = nullptr;
  /// The longest time that the protocol's timers wait in this many failed views in a row. Without it, the leader's
  /// timeout is taken to double at most six times.
  Duration (*failed_views)(const Value& options, std::uint64_t views) = nullptr;
};

struct PromisedCheck {
  std::string_view name;
  std::string_view condition;  ///< the condition is empty if the check is always promised
};

/// Replaces an earlier declaration. Call it before main(), or while no scenario is being loaded or run. Returns true.
bool declare_promises(std::string_view component, const Promises& promises);
/// Returns the promises of a protocol or layer, which are empty if it has declared none.
const Promises& promises_of(std::string_view component);

std::vector<PromisedCheck> promised_checks(const Promises& promises);
std::vector<std::string_view> promised_timers(const Promises& promises);
/// Describes the checks in words. Throws UserError if a condition is malformed.
std::string promises_text(const Promises& promises);

}  // namespace conclave

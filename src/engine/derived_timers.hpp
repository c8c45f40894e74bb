// Finds the timers that derivation has set, and explains those that are far above their defaults.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "core/estimate.hpp"
#include "core/roster.hpp"

namespace conclave {

struct DerivedTimer {
  std::string path;  ///< `agents.replica.raft.election_timeout`
  Duration value{};
  std::optional<Duration> plain;  ///< its default before derivation, if it has one
};

/// The durations that differ between two resolved forms of the section at `path`. Limits such as `cap` are left out,
/// because nothing waits for them. `loaded` may be null.
std::vector<DerivedTimer> derived_timers(const Value* loaded, const Value& derived, const std::string& path);

/// Derives the timers of one component from an estimate.
using DeriveTimers = std::function<std::vector<DerivedTimer>(const NetworkEstimate&)>;
/// Names the stated options that make a timer long.
using OptionsBehindTimer = std::function<std::vector<std::string>(const DerivedTimer&)>;

/// A note if one of a component's `timers` is at least 1 s and 10 times its default. The reason is found by deriving
/// them again without each property of the deployment in turn, so it holds for any component.
std::optional<Advisory> long_timer_note(const std::vector<DerivedTimer>& timers, const DeriveTimers& derive,
                                        const OptionsBehindTimer& options, const NetworkEstimate& estimate,
                                        const Roster& roster);

}  // namespace conclave

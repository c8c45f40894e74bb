// The time that faulty leaders can cost a request, which is one term of the liveness bounds.
#pragma once

#include <cstddef>
#include <cstdint>

#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct FailedViews {
  std::uint64_t count = 0;
  std::uint64_t timeouts = 0;  ///< The leader timeouts that these views take if the timeout doubles.
  /// False if the group keeps its leader until it fails, and no fault is likely to make an honest one fail.
  bool may_replace_honest_leader = true;
};

/// The views that can fail before the group at this position decides again. There are none if the faulty replicas
/// exceed the fault model, because no number of view changes would help.
FailedViews views_of_faulty_leaders(const Scenario& scenario, std::size_t group_position);

/// The number of replicas that are sure to be able to win an election, if a candidate needs a majority of votes and may
/// get only those of replicas that are no further than itself. It is at least 1.
std::uint64_t electable_replicas(const Scenario& scenario, std::size_t group_position);

/// How many times as long the timers of the group take under permanent faults of its clocks, to the nearest integer. It
/// is 1 for replicas that have a quorum without faults, because the slow ones then count as faulty leaders.
std::uint64_t timer_slowdown(const Scenario& scenario, std::size_t group_position);

}  // namespace conclave

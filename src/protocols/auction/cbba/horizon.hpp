// How late an agent of CBBA may reach a task that it has won, and the `half_life` that this requires.
//
// Bids are whole millionths. After about 25 half-lives they all round to 0, and the agents' ranks decide instead of
// their routes. Only the winning bids matter. While an agent has room, no task goes to a bid that is worth less than
// its own. So the last of N tasks is worth as much as one that is reached at the N-th earliest of all times at which
// some agent can begin a further task.
//
// A stated `half_life` that is too short gets a warning. Neither that nor the default allows for bursts, faults or
// shared cores.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/auction/cbba/options.hpp"

namespace conclave {

/// The times at which one agent reaches successive tasks, in seconds and for the least favourable places.
struct BundlePace {
  std::uint32_t capacity = 1;
  /// The time to reach the first task.
  double first_leg_s = 0;
  /// The time from the end of a task to the place of the next one.
  double leg_s = 0;
  /// The mean time of the work on a task.
  double work_s = 0;
  /// True if the agent chooses the order of all its tasks, so that the legs shrink as its bundle grows.
  bool plans_tour = false;

  /// Returns the time at which the agent reaches the task that follows this many others.
  double arrival_s(std::uint32_t earlier_tasks) const;
};

/// Returns the latest arrival at one of `tasks` tasks, if each goes to the agent with room that reaches it first.
double latest_shared_arrival_s(const std::vector<BundlePace>& agents, std::uint32_t tasks);

/// Raises a default `half_life` at which winning bids could round to 0, and warns of such a stated one.
void derive_half_life(CbbaOptions& options, const Deployment& deployment, Derivation& derivation);

}  // namespace conclave

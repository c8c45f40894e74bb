// The list of the textbook attacks of one Byzantine agent. Each needs two deviations that fit together, which random
// choices seldom produce.
#pragma once

#include <vector>

#include "tools/explorer/adversary.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"

namespace conclave {

/// Lists the attacks on each kind of message that has a role and that a member sends in the fault-free `execution`:
///
///   - One receiver gets that kind from a twin, and all other kinds from the first instance.
///   - One receiver, or each, gets two versions of it.
///   - A member that does not send it, such as a follower, also signs and sends it, as it is or with a higher number.
///
/// The length of the list does not grow with the group. It is empty if the adversary has no Byzantine agents.
std::vector<Schedule> simple_attacks(const Execution& execution, const Roster& roster, const Adversary& adversary);

}  // namespace conclave

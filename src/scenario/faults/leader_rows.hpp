// The time that faulty leaders can cost a request, which is one term of the liveness bounds.
#pragma once

#include <cstddef>
#include <cstdint>

#include "scenario/scenario.hpp"

namespace conclave {

/// How many leader timeouts can pass before the group at this position decides again. It is 0 if the faulty replicas
/// exceed the fault model, because no number of view changes would help.
std::uint64_t faulty_leader_timeouts(const Scenario& scenario, std::size_t group_position);

}  // namespace conclave

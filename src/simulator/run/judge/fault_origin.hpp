// What decides whether a fault meets anything, apart from what the user has written: a generator of faults, or the
// seed. A run must not fail because of either.
#pragma once

#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// True if a swarm has added faults, or if a search has written the file. None of its faults then has to act.
bool has_generated_faults(const Scenario& scenario);

/// True if a draw decides whether or when the behaviour acts.
bool acts_by_chance(const BehaviourCatalog::Chosen& behaviour);
/// True if a draw decides what any fault does.
bool has_random_fault(const Scenario& scenario);
/// True if, with another seed, a workload with random arrivals could offer work at this time or later.
bool may_offer_by_chance(const Scenario& scenario, Time from);

}  // namespace conclave

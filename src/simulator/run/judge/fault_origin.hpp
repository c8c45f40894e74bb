// What decides whether a fault meets anything, apart from what the user has written: a generator of faults, or the
// seed. A run must not fail because of either.
#pragma once

#include <cstdint>
#include <optional>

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

/// The seed decides who wins an election or an auction, and who are neighbours in a random overlay. Both return the
/// fault for all agents of such groups, or nothing if that adds no agent.
std::optional<BehaviourFault> with_rivals(const BehaviourFault& fault, const Scenario& scenario);
std::optional<LinkFault> with_rivals(const LinkFault& fault, const Scenario& scenario);
/// The entry under which the candidates of that wider fault are counted.
inline std::uint32_t entry_with_rivals(std::uint32_t entry) {
  return ~entry;
}

}  // namespace conclave

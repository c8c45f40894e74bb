// What decides whether a fault meets anything, apart from what the user has written: a generator of faults, or the
// seed. A run must not fail because of either.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// True if a swarm has added faults, or if a search has written the file. None of its faults then has to act.
bool has_generated_faults(const Scenario& scenario);

/// True for a user's behaviour, also if it has begun as a copy of a built-in one.
bool is_own_behaviour(const BehaviourCatalog::Chosen& behaviour);

/// True if the behaviour is limited to some kinds of messages, or to a step of the protocol.
bool selects_by_content(const BehaviourCatalog::Chosen& behaviour);

/// True if a draw decides whether or when the behaviour acts.
bool acts_by_chance(const BehaviourCatalog::Chosen& behaviour);
/// True if `count` has sampled the agents of this entry of `faults`.
bool has_sampled_agents(std::uint32_t entry, const Scenario& scenario);
/// Both are true if a draw decides what the fault does, or to whom.
bool is_random_fault(const BehaviourFault& fault, const Scenario& scenario);
bool is_random_fault(const LinkFault& fault, const Scenario& scenario);
/// True if a draw decides what any fault does.
bool has_random_fault(const Scenario& scenario);
/// True if, with another seed, a workload with random arrivals could offer work at this time or later.
bool may_offer_by_chance(const Scenario& scenario, Time from);

/// Returns all members of the groups of these agents, in ascending order.
std::vector<AgentId> members_of_groups(std::span<const AgentId> agents, const Roster& roster);

/// The seed decides who wins an election or an auction, who are neighbours in a random overlay, and whom `count`
/// samples. Both return the fault for all agents of such groups, or nothing if that adds no agent.
std::optional<BehaviourFault> with_rivals(const BehaviourFault& fault, const Scenario& scenario);
std::optional<LinkFault> with_rivals(const LinkFault& fault, const Scenario& scenario);
/// The entry under which the candidates of that wider fault are counted.
inline std::uint32_t entry_with_rivals(std::uint32_t entry) {
  return ~entry;
}

}  // namespace conclave

// Decides whether a fault that never triggered could have acted. Such a fault only warns, because the same scenario
// tests it with another seed.
//
// A fault's candidates are the messages that match its agents or links, its `kinds` and its `when`, before any draw.
// Chance has spared it in these cases:
//
//   - It had candidates, and the draws spared them.
//   - Its candidates gave it no occasion, which can depend on the seed: the scenario has random faults or arrivals, the
//     behaviour is a user's, or it attacks agents that are no replicas.
//   - Only other agents of its group had candidates, and an election, an auction, a random overlay or `count` decides
//     the roles there.
//   - It selects messages by their content, and another fault makes the run depend on the seed.
//
// Only `expect.causes` and `expect.variations` show that a search or a swarm has written a file.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "simulator/run/judge/fault_candidates.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct Sparing {
  std::string_view cause;  ///< the value kSparedBy of the warning
  std::string text;
};

/// Both return nothing if the fault could not have acted. `has_reported` is true if the behaviour has met its occasion,
/// and has changed nothing.
std::optional<Sparing> sparing_of(const BehaviourFault& fault, const CandidateCounts& candidates, bool has_reported,
                                  const Scenario& scenario);
std::optional<Sparing> sparing_of(const LinkFault& fault, const CandidateCounts& candidates, const Scenario& scenario);

/// What a run has shown of a group in which `[leader]` has selected nobody.
struct LeaderlessRun {
  bool was_led = false;       ///< The group had a leader at another time.
  bool has_drawn = false;     ///< A member has used its random stream.
  Time first_fault = kNever;  ///< The first effect of any fault.
};

/// Returns nothing unless, with another seed, the group could have had a leader at that time.
std::optional<Sparing> sparing_without_leader(const Group& group, Time at, const LeaderlessRun& run,
                                              const Scenario& scenario);

/// True if, with every seed, all agents of the behaviour have crashed for good before it begins.
bool has_only_crashed_agents(const BehaviourFault& fault, const Scenario& scenario);

}  // namespace conclave

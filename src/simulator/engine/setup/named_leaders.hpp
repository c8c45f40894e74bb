// Names the leaders that link faults select by their start time.
//
// The network computes a message's whole way when it is sent, so it must know before the run whose links a fault will
// change. A trial run in a child process therefore goes up to that time, and finds the leader as a behaviour does
// (engine/agents/leader_choice.hpp). A fault changes nothing before it begins, so the run itself has the same leader.
// It is exactly the run of the scenario that names this agent by its number.
//
// A fault can depose its leader, so each leader depends on the earlier ones. In a first trial, the faults follow the
// leaders as it runs (leader_following.hpp), which gives a guess for each time. A second trial names the guessed agents
// and checks them. Only a wrong guess costs further trials (leader_guesses.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "simulator/engine/platform/placement.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

struct NamedLeaders {
  Scenario scenario;                             ///< Its link faults have agents in the place of leaders.
  std::multimap<std::uint32_t, AgentId> agents;  ///< The key is the entry of `faults`.
};

using TrialInspector = std::function<void(const Simulation&, const Placement&)>;
/// Builds the scenario, passes the result to `inspect`, and then runs it on one thread at least until the time.
using LeaderTrial = std::function<void(const Scenario& scenario, Time until, const TrialInspector& inspect)>;

/// Returns null if no link fault selects a leader by its time. It calls `trial` in child processes, and discards what
/// they print. Throws std::runtime_error if a child crashes although it has guessed nothing.
std::unique_ptr<const NamedLeaders> name_link_leaders(const Scenario& scenario, const LeaderTrial& trial);

}  // namespace conclave

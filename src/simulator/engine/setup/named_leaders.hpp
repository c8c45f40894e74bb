// Names the leaders that link faults select by their start time.
//
// The network computes a message's whole way when it is sent, so it must know before the run whose links a fault will
// change. A trial run in a child process therefore goes up to that time, and finds the leader as a behaviour does
// (engine/agents/leader_choice.hpp). A fault changes nothing before it begins, so the run itself has the same leader.
// It is exactly the run of the scenario that names this agent by its number.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "simulator/engine/simulation.hpp"

namespace conclave {

struct NamedLeaders {
  Scenario scenario;                             ///< Its link faults have agents in the place of leaders.
  std::multimap<std::uint32_t, AgentId> agents;  ///< The key is the entry of `faults`.
};

/// Builds the scenario, runs it at least until the time, and then passes its simulation to `inspect`.
using LeaderTrial =
    std::function<void(const Scenario& scenario, Time until, const std::function<void(const Simulation&)>& inspect)>;

/// Returns null if no link fault selects a leader by its time. It calls `trial` in a child process, once for each such
/// time, and discards what that prints. Throws std::runtime_error if the child crashes.
std::unique_ptr<const NamedLeaders> name_link_leaders(const Scenario& scenario, const LeaderTrial& trial);

}  // namespace conclave

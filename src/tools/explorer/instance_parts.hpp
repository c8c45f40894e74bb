// Divides a search among the instances that it attacks, so that each is searched much as it would be alone.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "tools/explorer/adversary.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"

namespace conclave {

/// The execution without the messages, steps and timers of the target's foreign agents, so that generators aim at its
/// instance. It stays whole if that instance has done nothing.
Execution part_of(Execution execution, const Adversary& target);

/// The position of the target to which the agent is not foreign, if there is exactly one.
std::optional<std::size_t> instance_of(AgentId id, std::span<const Adversary> targets);

/// The single deviations of all targets, one of each in turn. Requires an execution of
/// ScheduleRunner::run_with_timers().
std::vector<Deviation> singles_in_turn(const Execution& execution, const Roster& roster,
                                       std::span<const Adversary> targets, Duration hop);

}  // namespace conclave

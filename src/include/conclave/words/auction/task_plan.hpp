// The tasks that a workload offers to an auctioneer. They follow from the scenario alone, so an observer also knows
// those that never get a call for bids.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "core/checker.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

struct TaskPlan {
  AuctionTerms terms;
  std::vector<AgentRange> bidders;
  /// A bidder can win only one of this many successive tasks. It is 1 if the tasks of a lot can wait for each other.
  std::uint64_t lot = 1;
  /// Returns a task by its number, from 1. Its `within` is the longest promise that the scenario allows for it.
  std::function<AuctionTask(std::uint64_t number)> task;
  /// The longest time for which each task can compute before it is due, in a cycle. It is empty if that is not known.
  std::vector<Duration> times_until_due{};
  /// The time from a request to the end of the first contract of a task that must wait for its `earliest`. It is 0 if
  /// no task must wait.
  Duration planned_delay{};
};

using MakeTaskPlan = std::optional<TaskPlan> (*)(const RunFacts& facts, const Group& auctioneers);

/// A protocol calls this before main().
bool declare_task_plan(std::string_view protocol, MakeTaskPlan make);
/// Returns nothing if the group's protocol declares no plan. Its tasks are then known only from their calls.
std::optional<TaskPlan> task_plan(const RunFacts& facts, const Group& auctioneers);

}  // namespace conclave

// The forecast for the jobs that predict() describes badly. That function gives every hop one latency and one
// bandwidth, and any task to any qualified worker. Here each order and result crosses its own route, every manager has
// its own windows, a review avoids the author, and a further attempt returns to the author.
//
// The simulation leaves out speculative copies, the tasks that managers reclaim, and traffic on links between sites.
// Its windows are simpler than those of Subordinates: tasks of lower priorities count against them too, and with a
// window of 1, a task of several cores needs only one of them to be free.
#pragma once

#include <optional>
#include <vector>

#include "core/time.hpp"
#include "protocols/hierarchy/root/detail/member_network.hpp"
#include "protocols/hierarchy/root/prediction.hpp"

namespace conclave {

/// The arguments of predict(), and the network. `creator` and `previous` of a task are positions in `tasks`.
struct TreeProblem {
  const std::vector<JobTask>& tasks;
  /// The organisation, with the speeds of its workers.
  const std::vector<OrgNode>& nodes;
  const Profiles& profiles;
  const PredictionFacts& facts;
  const MemberNetwork& network;
  const std::vector<AgentId>& plan;
  const std::vector<Duration>& urgencies;
  const PredictionQueue& queue;
};

/// Returns the makespan, or nothing if the root has no workers or a task fits none.
std::optional<Duration> simulate_tree(const TreeProblem& problem);

}  // namespace conclave

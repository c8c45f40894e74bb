// What an organisation is expected to make of a job, computed before it begins: its tasks go down the levels, most
// urgent first, each to where it is done soonest, and results come up. All data pass the root; what goes out leaves one
// after the other, what comes in shares the link. Data are not sent twice to the same branch. A worker has at most a
// window of tasks, so it waits if these are shorter than the round trip of a result and the next order. It also waits
// while it, its managers and the root handle their inputs.
#pragma once

#include <map>
#include <vector>

#include "core/units.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {

/// The worst case of the deployment, for the upper bound on a makespan.
struct PredictionLimits {
  Duration hop{};          ///< of an order or a result between any two members, without its data; 0 ignores windows
  Duration message{};      ///< for which one of them occupies a manager
  Bandwidth bandwidth{0};  ///< of the slowest link between members; 0 if unknown
  std::uint32_t window = 1;
  std::uint32_t lead_needs = 0;
  bool any_worker = false;  ///< the scheduler need not choose the worker that finishes first
  Duration handling{};      ///< of each input of a member
  Duration heartbeat{};     ///< 0 if members send none
  Duration sign{};
  Duration verify{};
  /// False if team leaders lend each other no tasks.
  bool rebalance = true;
  /// The cost of a message, of which a manager below `lead_needs` spends a multiple.
  Duration lead_cost{};
  /// True if managers bundle their messages.
  bool bundles = false;
  /// The further time for each MB of a member's input.
  Duration handling_per_mb{};
};

struct PredictionFacts {
  Duration latency{};
  Duration message{};
  Bandwidth bandwidth{1'000'000'000};
  ComputeSpeed speed{1'000'000'000};
  bool direct_data = false;  ///< large results stay with their workers, unless no task needs them
  bool all_cores = false;
  PredictionLimits limits{};
};

/// What a task waits for besides its inputs and the tasks of its own job that were assigned earlier.
struct PredictionQueue {
  std::map<AgentId, Duration> backlog{};  ///< by worker: for which other jobs occupy it
  std::vector<std::uint32_t> follows{};   ///< by task: the one before it on its planned worker; empty if in any order
  StatedOrder stated_order{};
  bool at_team_leaders = false;  ///< ready tasks queue there instead of at the root
  bool has_deadline = false;     ///< even the waits count that are too short to change a prediction
  /// By task, or empty: a time that the makespan adds to its end. With the latest deadline less the task's own, all
  /// deadlines are met if the makespan meets the latest.
  std::vector<Duration> tails{};
  /// The mean time for which managers hold a result because other jobs keep them busy.
  Duration hold{};
};

/// A node without a speed has that of `facts`. `plan` says by task who does it, if that is fixed.
/// `urgencies` are the upward ranks if empty.
PerformancePredicted predict(Epoch epoch, std::uint64_t job, const std::vector<JobTask>& tasks,
                             const std::vector<OrgNode>& nodes, const PredictionFacts& facts,
                             const std::vector<AgentId>& plan = {}, const std::vector<Duration>& urgencies = {},
                             const PredictionQueue& queue = {});

/// What a set of tasks demands of an organisation.
struct TaskTotals {
  std::map<std::uint32_t, double> flops;  ///< by kind
  double bytes = 0;                       ///< of the results that come to the root
  std::uint64_t tasks = 0;
  void add(std::uint32_t kind, std::uint64_t work, std::uint64_t result) {
    flops[kind] += static_cast<double>(work), bytes += static_cast<double>(result), tasks++;
  }
};

/// The time for both sets at the busiest resource that `own` needs: all workers, the holders of one role, the root's
/// link, or the busiest manager's processor.
Duration time_behind(const TaskTotals& own, const TaskTotals& ahead, const std::vector<OrgNode>& nodes,
                     const PredictionFacts& facts);

}  // namespace conclave

// The default timers of a hierarchy, and the costs that its root plans with, derived from the deployment.
//
// The default `window` is 1 + the round trip to the root / the mean task's time, rounded up, and at least 2. A task
// counts as at least the root's `handling` of one result from each of its subordinates. The window is 2 for sold
// tasks, model calls and tables of times.
#pragma once

#include <cstdint>

#include "core/derivation.hpp"
#include "protocols/hierarchy/member/member_options.hpp"
#include "protocols/hierarchy/task_graph.hpp"

namespace conclave {

struct JobSize {
  std::uint64_t tasks = 0;
  /// The size of the message that offers the job.
  std::uint64_t offer_bytes = 0;
  /// The most data of one task that travel in a message rather than in a transfer.
  std::uint64_t data_bytes = 0;
  /// The estimated work of the job's shortest task.
  std::uint64_t least_flops = 0;
  /// The estimated work on one core of an average task. It is 0 if some task's time does not follow from its work.
  double mean_flops = 0;
  bool has_parallel_task = false;  ///< Some task needs several cores.
  /// The largest result that travels as a transfer, or 0 if none does.
  std::uint64_t transfer_bytes = 0;
  /// The number of tasks on the longest path.
  std::uint64_t stages = 0;
};
JobSize size_of_job(const JobSection& section);

/// The time for all tasks of a script in turn on the slowest member, if each order, input and result crosses `path`.
Duration serial_time(const HierarchyJob& job, const PathEstimate& path);

/// The members' time for one input if they bundle their messages, and otherwise zero.
Duration bundled_handling(const MemberOptions& options, const Deployment& deployment);

/// The costs from which the root chooses its span. The timers expect the span that follows from them.
ManagerCosts manager_costs(const MemberOptions& options, const Deployment& deployment);

PredictionLimits prediction_limits(const MemberOptions& options, const Deployment& deployment, bool any_worker);

/// Turns `all_cores` off for members that share their hosts so closely that one task each keeps all cores busy.
void derive_cores(MemberOptions& options, const Deployment& deployment, const Derivation& derivation);

/// Also derives `window`, on which the timers depend.
void derive_timers(MemberOptions& options, const Deployment& deployment, Derivation& derivation);

}  // namespace conclave

// The settings of one manager. Team owns them, and each of its parts borrows them.
#pragma once

#include <cstdint>
#include <optional>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "core/units.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/team/detail/worker_pool.hpp"
#include "words/hierarchy/scheduler.hpp"

namespace conclave {

class NetworkEstimate;

struct TeamRules {
  /// A subordinate may have this many tasks for each core of its branch. It is the only rule that changes during a run.
  std::uint32_t window = 2;
  /// The time that a message needs to reach a subordinate.
  Duration latency{};
  /// The bandwidth of the manager's link.
  Bandwidth bandwidth{1'000'000'000};
  /// The time for one input if the member's messages are bundled, and otherwise zero.
  Duration bundled_handling{};
  /// If true, the first result of a task recalls its other copies. It is false if tasks have a timeout.
  bool recalls = true;
  /// If true, workers fetch large inputs themselves.
  bool direct_data = false;
  /// If it is set, this borrowed scheduler chooses the worker of each task that has no planned one.
  Scheduler* scheduler = nullptr;
  /// The manager's own cores and memory. They limit the tasks that it can take over if they fit none of its workers.
  std::uint32_t own_cores = 1;
  std::optional<std::uint64_t> own_memory{};
  /// If false, every task is pinned, so none moves to an idle worker.
  bool rebalance = true;
  /// If it is set, a task gets a speculative copy only once it is late by this time.
  std::optional<Duration> speculate_after{};
  AgentRange electors{};
  /// The estimate of the network is borrowed. Without it, all latencies are equal.
  const NetworkEstimate* network = nullptr;
  /// The times of tasks correct their workers' speeds, which later return to the declared ones. It is false if the
  /// workers sell their tasks, and then no speed is corrected.
  bool restores_speeds = true;
  /// The speed of the slowest agent to which the workers sell their tasks, or 0. Offences allow for its time.
  std::uint64_t slowest_contractor = 0;
  /// If true, the manager uses EASY backfilling. That requires a window of 1, and that all subordinates are workers.
  bool backfills = false;
  /// If it is set, workers are started and stopped on demand. That has the same requirements.
  std::optional<ElasticSection> elastic{};

  /// Returns true if all tasks wait at the manager until a worker can start them.
  bool is_batch_system() const { return backfills || elastic.has_value(); }
  /// Returns true if the manager itself has the cores, the memory and the entry in the table of times for the task.
  bool manager_fits(AgentId manager, const HierarchyDelegate& order) const {
    return details_of(order.task).fits(manager, own_cores, own_memory);
  }
};

}  // namespace conclave

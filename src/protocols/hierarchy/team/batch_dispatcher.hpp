// Dispatching as in a batch system, for a root whose subordinates are all workers. Tasks wait in one queue, and each is
// assigned only when it can start. Nothing is booked for the tasks that wait.
//
// Under `scheduler: backfill`, the first task that does not fit gets the only reservation, which is computed again in
// each pass. A later task may start on another worker, or on the reserved one if it does not delay that task.
//
// Under `elastic` alone nothing is reserved. As with any window of 1, later jobs wait behind a wide task instead.
//
// A task that has run beyond its estimate is expected to end now.
//
//   batch_dispatcher.cpp        the pass over the queue
//   batch_dispatcher_pool.cpp   the starting and stopping of workers under `elastic`
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/team/detail/batch_index.hpp"
#include "protocols/hierarchy/team/detail/reservation.hpp"
#include "protocols/hierarchy/team/detail/resource_index.hpp"
#include "protocols/hierarchy/team/detail/worker_pool.hpp"
#include "protocols/hierarchy/team/team_tasks.hpp"
#include "protocols/hierarchy/team/worker_choice.hpp"

namespace conclave {

/// Invariant: both indices are current for every worker that Subordinates does not list as changed.
class BatchDispatcher {
 public:
  /// Borrows all arguments. Requires the rules of a batch system.
  BatchDispatcher(const TeamRules& rules, const WorkerEstimates& estimates, Subordinates& subordinates,
                  TeamTasks& tasks, const WorkerChoice& choice);

  /// Call this after each reset of the subordinates.
  void note_reorganisation();
  /// Makes one pass over the queue, starts and stops workers, and sends the orders. Returns the tasks that the manager
  /// must execute itself, which have left the team's charge. Requires a subordinate, and a call of update_pool() first.
  std::vector<OrderPtr> dispatch(const View& view, Epoch epoch, Outbox& out);

  // These functions have no effect on workers without `elastic`.

  /// Brings the pool in line with the organisation, and lets only its ready workers accept tasks.
  void update_pool(const WorkerPool::Step& step);
  /// Another term begins, whose root decides anew which workers are on.
  void forget_pool();
  /// Takes a timer of the pool. The caller must dispatch afterwards.
  void on_pool_timer(const WorkerPool::Step& step, TimerKey key);
  /// Stops a subordinate that has restarted at this time. Returns false if that restart was known. Requires `elastic`.
  bool note_restart(const WorkerPool::Step& step, AgentId worker, Time restarted);
  /// The manager's host has restarted, so the timers of the pool are set again.
  void restart(const WorkerPool::Step& step) const;
  /// Returns the time until each worker among the nodes can be ready. It is empty without `elastic`.
  std::map<AgentId, Duration> start_up_waits(Time now, const std::vector<OrgNode>& nodes) const;
  /// Returns the first `count` workers with a free core that are ready, and as many that are on.
  std::set<AgentId> first_workers_on(std::size_t count) const;

 private:
  /// The reservation of the first task that waits.
  struct Reserved {
    AgentId worker;
    Reservation slot;
  };

  void clear_indices();
  void file_worker(AgentId worker);
  bool is_eligible(const Subordinate& worker, const HierarchyDelegate& order) const;
  bool stands_for_class(const HierarchyDelegate& order) const;
  bool falls_to_manager(AgentId manager, const HierarchyDelegate& order) const;
  Workforce::Choice first_fit(const View& view, const HierarchyDelegate& order,
                              const std::optional<Reserved>& reserved) const;
  bool may_backfill(const View& view, HierarchyDelegate order, std::uint64_t flops, const Reserved& reserved) const;
  Workforce::Choice choose_now(const View& view, const HierarchyDelegate& order,
                               const std::optional<Reserved>& reserved) const;
  std::optional<Reserved> reserve(Time now, const HierarchyDelegate& order);

  bool is_permanent(AgentId worker) const;
  std::set<AgentId> start_workers(const WorkerPool::Step& step);
  void resize_pool(const WorkerPool::Step& step);

  const TeamRules& rules_;
  const WorkerEstimates& estimates_;
  Subordinates& subordinates_;
  TeamTasks& tasks_;
  const WorkerChoice& choice_;
  BatchIndex batch_index_;
  ResourceIndex resource_index_;
  /// The states of the workers. It is empty without `elastic`.
  std::optional<WorkerPool> pool_;
  /// True once this root has dispatched to its workers. Until then it takes the permanent workers for ready.
  bool has_taken_over_pool_ = false;
};

}  // namespace conclave

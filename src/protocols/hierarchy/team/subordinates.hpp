// The direct subordinates of a manager. Every change of a Subordinate is one of the transitions below, because two
// caches depend on its fields:
//
// - WorkerChoice marks a full branch in the workforce, so that later searches skip it. Each transition that can give
//   the branch room removes the mark.
// - BatchDispatcher indexes the workers by their free resources. Each transition that can change those adds the worker
//   to changed().
//
// The two do not always go together. A new assignment leaves a full branch full, and a new window changes no worker's
// resources. A needless entry in changed() is not harmless, because the pool acts on the workers that it lists.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/containers/agent_map.hpp"
#include "protocols/hierarchy/team/detail/order_sender.hpp"
#include "protocols/hierarchy/team/detail/work_sums.hpp"
#include "protocols/hierarchy/team/subordinate.hpp"
#include "protocols/hierarchy/team/team_rules.hpp"
#include "protocols/hierarchy/team/worker_estimates.hpp"

namespace conclave {

struct HierarchyLoad;

/// Invariants: cores() is the sum over all branches. changed() lists only subordinates, and is empty unless the manager
/// is a batch system.
///
/// A function requires that its `agent` is a subordinate, unless its comment says that it ignores other agents.
class Subordinates {
 public:
  /// The reason for which an assignment ends.
  enum class Ending : std::uint8_t {
    /// The task was recalled or lost, or its job is over.
    dropped,
    /// The subordinate has sent a result.
    settled,
    /// The subordinate has kept the task too long, and still has it.
    overdue,
    /// The subordinate has returned the task on request.
    returned,
  };

  /// Borrows both arguments.
  Subordinates(const TeamRules& rules, WorkerEstimates& estimates) : rules_(rules), estimates_(estimates) {}

  // Membership.

  const AgentMap<Subordinate>& all() const { return all_; }
  bool empty() const { return all_.empty(); }
  bool has(AgentId agent) const { return all_.contains(agent); }
  const Subordinate& at(AgentId agent) const { return all_.at(agent); }
  /// Returns null for any other agent.
  const Subordinate* find(AgentId agent) const {
    const auto found = all_.find(agent);
    return found == all_.end() ? nullptr : &found->second;
  }
  /// Returns the subordinates in ascending order.
  std::vector<AgentId> agents() const;
  /// Returns false for any other agent.
  bool joined(AgentId agent) const;
  /// Returns true if all subordinates have joined, apart from those for which `is_excused` holds.
  bool all_joined(const std::function<bool(AgentId)>& is_excused = {}) const;
  /// Counts the manager, and the members below it that have joined.
  std::uint32_t members() const;
  /// Returns the number of cores of all workers below the manager.
  std::size_t cores() const { return cores_; }
  /// Returns the kinds of tasks for which a worker below has the role, as bits.
  std::uint32_t skills() const;

  /// Replaces the subordinates by those of the first node, none of which has joined. Returns the former ones, and the
  /// caller must pass each that stays to carry_over().
  AgentMap<Subordinate> reset(const std::vector<OrgNode>& nodes);
  /// Keeps the record of a subordinate that stays. If its branch `is_unchanged`, it also keeps its history. Otherwise
  /// it must join again, and its deadlines begin anew. `ended_bytes` is that of the DeadlineModel.
  void carry_over(Time now, Subordinate former, bool is_unchanged, std::uint64_t ended_bytes);
  /// The subordinate has answered its charter for this many members. Returns false if it had joined already.
  bool note_joined(Time now, AgentId agent, std::uint32_t members);
  /// The subordinate gets no tasks until it joins again. Ignores other agents.
  void exclude(AgentId agent);
  /// The manager's host has restarted. Its transfers have ended, and all deadlines begin anew.
  void restart(Time now);

  // Assignments.

  /// Returns true if the window lets the subordinate have this task too. Tasks of lower priorities do not count against
  /// it, because it overtakes them at the worker.
  bool has_room(const Subordinate& subordinate, const HierarchyDelegate& order) const;
  /// Call this after a change of the window in the rules.
  void note_window_change();
  /// Adds an assignment. Requires that the subordinate has none of that task.
  void assign(AgentId agent, TaskAssignment assignment);
  /// Ends an open assignment, and returns it.
  TaskAssignment unassign(AgentId agent, TaskName name, Ending ending);
  const WorkSums& assigned_work() const { return assigned_work_; }
  bool has_assignment_of(std::uint64_t job) const { return assignments_of_job_.contains(job); }
  /// Returns an open assignment for the changes that BranchAssignments allows in place. No cache depends on those.
  TaskAssignment& assignment(AgentId agent, TaskName name) { return all_.at(agent).record.given.at(name); }
  /// Describes any agent to the OrderSender, which also changes assignments only in place.
  OrderSender::Subordinate receiver(AgentId agent);

  // Tasks that a subordinate has without an open assignment.

  /// The subordinate has sent a result of this task, so it has the task no more. Returns its overdue assignment, if
  /// there was one.
  std::optional<TaskAssignment> note_result(AgentId agent, TaskName name);
  void drop_inherited(AgentId agent, TaskName name);
  /// The subordinate is told to drop these tasks, so those that are overdue there count as recalled from now on.
  void drop_overdue(AgentId agent, const std::vector<TaskName>& names);
  /// Lets the subordinates at which this task was overdue receive it again. Returns false if there are none.
  bool forgive(TaskName name);
  /// Call this after note_held(). Recalls the inherited tasks that several heartbeats in a row have listed although
  /// they were obsolete. Ignores other agents.
  void recall_obsolete(AgentId agent, const std::function<bool(TaskName)>& is_obsolete, Epoch epoch, Outbox& out);

  // Heartbeats. `held` lists the subordinate's tasks in ascending order, and `in_charge` is that of TeamTasks.

  /// Finds the subordinate's inherited tasks. Ignores other agents.
  void note_held(AgentId agent, const std::vector<TaskName>& held, const std::set<TaskName>& in_charge);
  /// Forgets the overdue and recalled tasks that the subordinate has dropped, and notes any other work that it has.
  void note_backlog(Time now, AgentId agent, const std::vector<TaskName>& held);
  void note_running(Time now, AgentId agent, const HierarchyBeat& beat) {
    all_.at(agent).history.running.note_heartbeat(now, beat);
  }
  /// The subordinate reports its true load (load.hpp). Returns true if that changes its hidden load. Ignores other
  /// agents.
  bool note_load(AgentId agent, const HierarchyLoad& load, const std::set<TaskName>& in_charge);
  /// Call this at each of the manager's own heartbeats. It lets reported loads expire, and counts idle branches.
  /// Returns the largest `idle_beats`.
  std::uint32_t count_beat();

  // Evidence of silence (branch_silence.hpp).

  bool checks_silence() const { return checks_silence_; }
  /// Returns the evidence against this subordinate. From the first call on, evidence is kept for all of them.
  BranchSilence& watch_silence(AgentId agent);
  /// The subordinate has answered, which erases the evidence. Ignores other agents.
  void note_answer(AgentId agent);
  /// The subordinate is told to drop these tasks.
  void note_recall(Time now, AgentId agent, const std::vector<TaskName>& names);
  /// An order is sent to the subordinate again.
  void note_retransmission(Time now, AgentId agent);

  // Batch systems.

  /// The workers whose tasks, hidden load or state may have changed since take_changed().
  const std::set<AgentId>& changed() const { return changed_; }
  std::set<AgentId> take_changed() { return std::exchange(changed_, {}); }
  /// The indices of the batch system are empty again, so all workers count as changed.
  void note_indices_cleared();
  /// The worker's state in the pool has changed, or the next pass must look at it again.
  void note_pool_change(AgentId agent);
  void set_off(AgentId agent, bool is_off);

 private:
  void note_change(AgentId agent) {
    if (rules_.is_batch_system()) changed_.insert(agent);
  }
  void count(const TaskAssignment& assignment, int change);
  /// Returns null unless checks_silence().
  BranchSilence* silence_of(Subordinate& subordinate) const;

  const TeamRules& rules_;
  WorkerEstimates& estimates_;
  AgentMap<Subordinate> all_;
  std::size_t cores_ = 0;
  /// The number of open assignments of each job that has any.
  std::map<std::uint64_t, std::int64_t> assignments_of_job_;
  WorkSums assigned_work_;
  /// True once watch_silence() has been called, which happens only if tasks have a timeout.
  bool checks_silence_ = false;
  std::set<AgentId> changed_;
};

}  // namespace conclave

// The tasks for which one member is responsible, from the order that brings them to the result that it passes up.
//
//   Labour            the tasks that the member executes itself
//   Exchange          the tasks that team leaders lend each other
//   OutgoingResults   the results that are in transfer
//   StrikeCount       how often each subordinate has kept a task too long
//   Team              its subordinates, and the choice of a worker for each task
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "core/assert.hpp"
#include "core/component.hpp"
#include "core/protocol.hpp"
#include "protocols/hierarchy/data_messages.hpp"
#include "protocols/hierarchy/member/detail/callbacks.hpp"
#include "protocols/hierarchy/member/detail/leadership.hpp"
#include "protocols/hierarchy/member/detail/strike_count.hpp"
#include "protocols/hierarchy/member/labour.hpp"
#include "protocols/hierarchy/member/member_options.hpp"
#include "protocols/hierarchy/member/outgoing_results.hpp"
#include "protocols/hierarchy/member/place.hpp"
#include "protocols/hierarchy/team/exchange.hpp"
#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

/// Owns every place where a task can be at a member: waiting or assigned in its Team, executing in its Labour, lent to
/// a peer in its Exchange, or leaving as a result. It moves tasks between these, and held() lists them all.
///
/// It accepts orders only from the member's manager and peers, and verifies a completed result before it passes it on.
/// It reads the member's place and never changes it.
class TaskFlow {
 public:
  /// The state that the flow reads. All of it must outlive the flow.
  struct Context {
    const MemberOptions& options;
    const Profile& profile;
    const Leadership& leadership;
    const MemberPlace& place;
  };
  /// How the member's new place differs from its previous one.
  struct PlaceChange {
    /// The subordinates whose branches are unchanged, so that they need not join again.
    const std::set<AgentId>& kept;
    /// The leaders of other teams with which tasks may be exchanged.
    std::vector<AgentId> peers{};
    bool new_manager = false;
    bool new_root = false;
  };

  /// Borrows the scheduler.
  TaskFlow(const Context& context, Scheduler& scheduler, const Deployment& deployment, TaskFlowCallbacks& member);
  ~TaskFlow();

  const Team& team() const { return team_; }
  /// The number of tasks that this member can execute at once.
  std::uint32_t cores() const { return labour_.cores(); }
  /// All tasks for which this member is responsible, in ascending order.
  std::vector<TaskName> held() const;
  /// True if the member has no task, and has had none for `period`.
  bool has_been_idle(Time now, Duration period) const { return held().empty() && now - idle_since_ >= period; }
  /// The manager has been silent, so that an order may have been lost. The time until now does not count as idle.
  void note_contact_gap(Time now) { idle_since_ = now; }

  // Orders and results (task_flow.cpp).

  void on_order(const View& view, AgentId from, const OrderPtr& order, Outbox& out);
  void on_recall(const View& view, AgentId from, const HierarchyRecall& recall, Outbox& out);
  void on_result(const View& view, AgentId from, const ResultPtr& result, Outbox& out);
  void on_finished(AgentId from, const HierarchyFinished& finished, Outbox& out);
  /// A computation or a transfer has ended.
  void on_work(const View& view, const WorkFinished& work, Outbox& out);
  /// Handles the messages that move waiting tasks or carry direct data. Returns false for any other.
  bool on_other_message(const View& view, const Message& message, Outbox& out);
  /// Assigns the waiting tasks as far as the subordinates have room. A new root first waits for its tree.
  void assign_tasks(const View& view, Outbox& out);
  /// A worker of an elastic pool has started, or has been idle for too long.
  void on_pool_timer(const View& view, TimerKey key, Outbox& out);
  /// Under `elastic`, a subordinate has restarted at this time. Unless that was known, it is off and loses its tasks.
  void note_pool_restart(const View& view, AgentId worker, Time restarted, Outbox& out);
  /// Resumes after an outage, which has ended all computations and transfers.
  void restart(const View& view, Outbox& out);

  // Changes of the place and of the team (task_handover.cpp).

  /// Call as soon as the member has taken a place. Drops the tasks that others will assign again.
  void on_new_place(const View& view, PlaceChange change);
  /// Call once the charters for that place are sent. Repeats results for a new root, and returns the tasks for which
  /// the team has no worker any more.
  void on_charters_sent(const View& view, Outbox& out);
  /// Drops the team's tasks and the loans. The member goes on with the tasks that it executes itself.
  void on_place_left();
  void on_joined(const View& view, AgentId subordinate, const HierarchyJoined& joined, Outbox& out);
  /// A subordinate has failed or is accused. It gets no tasks until it joins again.
  void exclude(AgentId subordinate) { team_.subordinates().exclude(subordinate); }
  /// Takes back all tasks of a subordinate, and returns their names. They wait until resume() is called.
  std::vector<TaskName> suspend(const View& view, AgentId subordinate, std::uint64_t incident);
  void resume(const View& view, std::uint64_t incident, Outbox& out);
  /// After too many incidents, returns all waiting tasks untried to the members that sent them.
  void escalate(const View& view, std::uint64_t incident, Outbox& out);
  /// Returns these orders as untried, so that their senders can assign them elsewhere.
  void return_untried(const View& view, const std::vector<OrderPtr>& orders, Outbox& out);
  /// Call before restart(). Removes the member's own tasks that restart() would begin, and returns their orders.
  std::vector<OrderPtr> abandon_own_tasks() { return labour_.abandon(); }
  /// Returns as untried those of the named tasks that wait here.
  void return_waiting(const View& view, const std::vector<TaskName>& names, Outbox& out);

  // The running tasks, which `worker_loss_limit` blames (team/detail/running_tasks.hpp).

  /// The tasks that this member is executing itself.
  std::vector<TaskName> running() const { return labour_.running(); }
  /// Call after each step. Returns true if listed_running() has changed.
  bool update_listed_running();
  /// The list for a heartbeat. There is none while the manager can tell which tasks run.
  const std::optional<std::vector<TaskName>>& listed_running() const { return listed_running_; }
  void note_running(Time now, AgentId subordinate, const HierarchyBeat& beat) {
    team_.subordinates().note_running(now, subordinate, beat);
  }

  // Late and lost tasks (task_deadlines.cpp). `loan_retry` is the time after which a loan is sent again.

  /// A subordinate's heartbeat lists these tasks.
  void note_held(const View& view, AgentId subordinate, const std::vector<TaskName>& names);
  /// A subordinate has reported an offence in its branch, which explains why it has returned no results.
  void excuse_silence(AgentId subordinate) { team_.subordinates().note_answer(subordinate); }
  /// Call at each heartbeat. Takes back overdue tasks, and accuses a subordinate that repeatedly keeps tasks too long.
  void check_deadlines(const View& view, Duration loan_retry, Outbox& out);
  /// A subordinate has been accused, so its overdue tasks are counted from zero again.
  void clear_strikes(AgentId subordinate) { strikes_.clear(subordinate); }
  /// Repeats the orders that were sent before `before`, and that the subordinate's heartbeat does not list in `names`.
  void retransmit_orders(const View& view, AgentId subordinate, const std::vector<TaskName>& names, Time before,
                         Outbox& out);
  /// Call at each heartbeat. Repeats unanswered loans, and sends a new root the further results whose turn has come.
  void retransmit_loans_and_results(const View& view, Duration loan_retry, Outbox& out);

  // Moves (task_moves.cpp), direct data (direct_data.cpp) and model calls (model_calls.cpp).

  /// Call at each heartbeat. Starts speculative copies of late tasks, and moves waiting tasks to idle workers.
  void rebalance(const View& view, Outbox& out);
  /// Asks the root again for the inputs that queued tasks still lack.
  void request_missing_inputs(Outbox& out) const;
  bool has_caller() const { return caller_ != nullptr; }
  /// Returns true if the input was for the caller of models. Requires has_caller().
  bool on_caller_input(const View& view, const Input& input, Outbox& out);
  /// Reports the tasks whose conversations have ended in this step. Requires has_caller().
  void report_conversations(const View& view, Outbox& out);
  /// Returns the job with the expected duration of each task's model calls, which the root needs for planning.
  HierarchyJobPtr with_call_times(const HierarchyJobPtr& job) const;

  // These functions are for a member that leads.

  /// The team, into which RootOffice puts the tasks that are ready.
  Team& root_team() {
    CONCLAVE_ASSERT(leadership_.leads());
    return team_;
  }
  /// The results that this member has computed for jobs that may still be open.
  const std::map<TaskName, ResultPtr>& own_results() const { return labour_.all_done(); }
  /// Drops the tasks of a job, here and below.
  void recall_job(const View& view, std::uint64_t job, Outbox& out);

 private:
  bool is_root() const { return leadership_.leads() && place_.placed(); }
  /// The number of tasks that this member may have as a worker.
  std::size_t own_window() const { return std::size_t{options_.window} * labour_.cores(); }

  // task_flow.cpp
  void execute(const View& view, const OrderPtr& order, Outbox& out);
  void take_own_tasks(const View& view, Outbox& out);
  void dispatch(const View& view, Outbox& out);
  void on_effort(const View& view, AgentId from, const ResultPtr& effort, Outbox& out);
  bool verify_result(const View& view, AgentId from, const HierarchyResult& result, Outbox& out);
  void report_own_result(const View& view, const ResultPtr& result, Outbox& out);
  void report_result(const View& view, const ResultPtr& result, Outbox& out);
  void send_result(AgentId to, const ResultPtr& result, Outbox& out);

  // task_handover.cpp
  void keep_one_window();
  void drop_waiting_tasks();
  bool pass_on_own_tasks(const View& view, Outbox& out);
  void end_own_copy(const View& view, TaskName name, Outbox& out);

  // task_deadlines.cpp
  void take_back_loans(const View& view, Duration loan_retry, Outbox& out);

  // task_moves.cpp
  bool on_move_message(const View& view, const Message& message, Outbox& out);
  void report_load(Outbox& out);
  void on_reclaim(const View& view, AgentId from, const HierarchyReclaim& request, Outbox& out);
  bool on_returned(const View& view, AgentId from, TaskName name, Outbox& out);
  void lend(const View& view, AgentId peer, const OrderPtr& order, Outbox& out);
  void request_loans(Outbox& out);
  void on_steal(const View& view, AgentId from, const HierarchySteal& steal, Outbox& out);

  // direct_data.cpp
  bool on_data_message(const View& view, const Message& message, Outbox& out);
  void request_inputs(const HierarchyDelegate& order, Outbox& out) const;
  void on_fetch(const View& view, AgentId from, const HierarchyFetch& fetch, Outbox& out);

  // model_calls.cpp
  OrderPtr with_delegation_context(const OrderPtr& order) const;

  const MemberOptions& options_;
  const Profile& profile_;
  const Leadership& leadership_;
  const MemberPlace& place_;
  TaskFlowCallbacks& member_;

  /// The kinds of tasks that this member never executes as a root, as bits.
  const std::uint32_t refused_kinds_;

  Team team_;
  Exchange exchange_;
  /// Null without the option `caller`.
  const std::unique_ptr<ModelCaller> caller_;
  Labour labour_;
  OutgoingResults outgoing_;
  ResultReplay replay_;
  StrikeCount strikes_;
  /// The tasks that this manager is executing, and of which its team has a copy.
  std::set<TaskName> copied_tasks_;
  /// The tasks that this member still has from an earlier manager, in ascending order.
  std::vector<TaskName> earlier_managers_tasks_;
  std::optional<std::vector<TaskName>> listed_running_;
  /// True while the manager believes that this branch has hidden load (team/load.hpp).
  bool hidden_load_reported_ = false;
  /// When this member last had work, or may have missed an order.
  Time idle_since_;
};

}  // namespace conclave

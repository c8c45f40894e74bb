// The part of a member that can become the root. Only the first `electors` members of a group have one.
//
//   Succession     the election algorithms: lease, bully and ring
//   RootLease      the heartbeats that the other electors have confirmed
//   Reorganiser    when the organisation changes; its Staffing has the arrivals and removals for the next revision
//   ManagerAudit   the testimony against managers; its Discipline counts complaints and false alarms
//   RootOffice     profiles, designs, and the orders and results of tasks, with a Timetable and an OwnerCheck
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "core/clock_tolerance.hpp"
#include "core/component.hpp"
#include "core/protocol.hpp"
#include "protocols/hierarchy/election_messages.hpp"
#include "protocols/hierarchy/member/amendment.hpp"
#include "protocols/hierarchy/member/detail/callbacks.hpp"
#include "protocols/hierarchy/member/detail/leadership.hpp"
#include "protocols/hierarchy/member/detail/task_flow.hpp"
#include "protocols/hierarchy/member/heartbeats.hpp"
#include "protocols/hierarchy/member/member_options.hpp"
#include "protocols/hierarchy/member/oversight.hpp"
#include "protocols/hierarchy/member/place.hpp"
#include "protocols/hierarchy/member/send_queue.hpp"
#include "protocols/hierarchy/member/succession.hpp"
#include "protocols/hierarchy/owner_messages.hpp"
#include "protocols/hierarchy/root/manager_audit.hpp"
#include "protocols/hierarchy/root/reorganiser.hpp"
#include "protocols/hierarchy/root/root_office.hpp"

namespace conclave {

/// Owns the election, the root's lease, and the root's three parts: RootOffice, Reorganiser and ManagerAudit. Every
/// elector collects profiles, jobs and a copy of the organisation, so that it can take over at any time.
///
/// It alone makes the member take over and resign. Only while the member leads does it begin, settle or close jobs. It
/// validates each profile and audits each report of a loss before the reorganiser sees them.
class Elector {
 public:
  /// The state of other parts, which must outlive the elector. It changes only the last two.
  struct Context {
    const MemberOptions& options;
    const Profile& profile;
    const ClockTolerance& clocks;
    const MemberPlace& place;
    const Oversight& oversight;
    const SendQueue& send_queue;
    Leadership& leadership;
    TaskFlow& tasks;
  };

  /// Borrows the scheduler. Requires that the member is among the electors.
  Elector(const Context& context, Scheduler& scheduler, const Deployment& deployment, ElectorCallbacks& member);

  // Inputs (elector.cpp). The member's own effects come between the steps of a start and of a restart.

  /// The first step of a start: begins to collect profiles.
  void open_registration(const View& view, Outbox& out);
  /// The second step of a start. The elector that first_root() names becomes the root, unless it starts `late`,
  /// which means that it may have lost its state.
  void start(const View& view, bool late, Outbox& out);
  /// The first step of a restart: sets the timers for registration, the lease and pending removals.
  void restart_timers(const View& view, Outbox& out);
  /// The second step of a restart: listens for a root, if it knows none and is no candidate.
  void restart_root_search(Outbox& out);
  /// The last step of a restart: calls an interrupted election again.
  void restart_election(const View& view, Outbox& out);
  /// Handles all timers that are not the member's own.
  void on_timer(const View& view, TimerKey key, Outbox& out);
  /// Handles the messages that only electors receive, and ignores any other.
  void on_message(const View& view, const Message& message, Outbox& out);
  /// The root has sent only the changes of its organisation.
  void on_amended_copy(const View& view, AgentId from, const HierarchyConstitution& copy,
                       const HierarchyAmendment& amendment, Outbox& out);

  // Elections and the lease (elector.cpp).

  /// Call before the member handles an input. The root steps down if its lease has expired.
  void check_lease(const View& view, const Input& input, Outbox& out);
  /// A root that restarts can have lost its lease without having stepped down yet.
  bool has_lost_lease(Time now) const { return lease_.expired(now); }
  /// A heartbeat of another elector can renew this root's lease, or reveal another root.
  void on_elector_beat(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out);
  /// The failure detector suspects the root that this elector follows.
  void on_root_suspected(const View& view, Outbox& out);
  /// Stops leading, and discards the root's record of the jobs' progress. The caller must replace the member's place.
  void resign(Outbox& out);

  // Jobs (elector_jobs.cpp). These require that the member leads.

  /// All subordinates have joined, or `join_within` has expired. Begins the waiting jobs.
  void on_tree_ready(const View& view, Outbox& out);
  /// Records a result, closes finished jobs, and assigns the tasks that have become ready.
  void settle(const View& view, const HierarchyResult& result, Outbox& out);
  /// Records how much work a recalled task would have been, which can show that its worker is unfit.
  void note_effort(const View& view, const HierarchyResult& effort, Outbox& out);
  /// Counts a lost worker against each task that it was running, which can make these tasks fail.
  void count_lost_worker(const View& view, AgentId manager, AgentId worker, const LostTasks& running, Outbox& out);
  /// Recalls the tasks that a subordinate's heartbeats go on listing although nobody needs them.
  void recall_obsolete_tasks(AgentId subordinate, Outbox& out);
  /// Sends the queries that are due to owners that have not yet said which of their jobs are open.
  void ask_owners(const View& view, Outbox& out) { office_.ask_owners(view, leadership_.known(), out); }
  /// The kinds of tasks, as bits, that the root executes itself.
  std::uint32_t own_kinds() const { return office_.own_kinds(); }

  // Members (elector_members.cpp).

  /// A manager reports that it has lost a subordinate. Requires that this member is the root.
  void on_loss(const View& view, const HierarchyLoss& loss, Outbox& out);
  /// Removes a member and fills its place, unless the audit blames `manager` instead. `manager` is the member that has
  /// reported the loss, or kNobody. Requires that this member is the root.
  void remove_member(const View& view, AgentId gone, AgentId manager, LossReason reason, Outbox& out);
  /// Call if heartbeats have been late by `lag` several times in a row. Returns true if the root has reorganised.
  bool on_overload(const View& view, Duration lag, Outbox& out) {
    return reorganiser_.halve_span_if_worthwhile(view, lag, out);
  }
  /// Call at each heartbeat.
  void review_roles(const View& view, Outbox& out) {
    reorganiser_.review_roles(view, out);
    abdicate_if_due(view, out);
  }
  /// Call once in each period of retransmission. Repeats the review of roles and the roll call.
  void on_retry_period(const View& view, Outbox& out);

 private:
  bool is_root() const { return leadership_.leads() && place_.placed(); }

  // elector.cpp
  void on_elector_message(const View& view, const Message& message, Outbox& out);
  void note_denial(const View& view, AgentId sender, Outbox& out);
  void call_election(const View& view, Outbox& out);
  void take_over(const View& view, Epoch epoch, Outbox& out);
  void follow(const View& view, AgentId root, Epoch epoch, Outbox& out);
  void step_down(const View& view, std::string reason, Outbox& out);
  void on_superseded(const View& view, AgentId from, const HierarchySuperseded& superseded, Outbox& out);
  void renew_lease(const View& view, Outbox& out);
  void on_lease_timer(const View& view, Outbox& out);

  // elector_abdication.cpp
  void abdicate_if_due(const View& view, Outbox& out);
  void on_abdication(const View& view, AgentId from, const HierarchyAbdication& abdication, Outbox& out);
  void await_first_member(Outbox& out);

  // elector_jobs.cpp
  void on_job(const View& view, AgentId from, const HierarchyJobPtr& job, Outbox& out);
  void on_open_jobs(const View& view, AgentId from, const HierarchyOpenJobs& answer, Outbox& out);
  void on_cancel(const View& view, AgentId from, std::uint64_t job, Outbox& out);
  void on_locate(const View& view, AgentId from, const HierarchyLocate& locate, Outbox& out);
  void begin_jobs(const View& view, Outbox& out);
  void resume_jobs(const View& view, Outbox& out);
  bool close_jobs(const View& view, Outbox& out);

  // elector_members.cpp
  void on_profile(const View& view, AgentId from, const HierarchyProfile& profile, Outbox& out);
  void on_idle(const View& view, AgentId from, const HierarchyIdle& idle, Outbox& out);
  void on_false_alarm(const View& view, AgentId from, const HierarchyFalseAlarm& alarm, Outbox& out);
  void call_roll(const View& view, Outbox& out);
  ManagerAudit::WorkCounts work_counts() const {
    return {office_.done(), tasks_.team().tasks().queued(), office_.done_since()};
  }

  const MemberOptions& options_;
  const Profile& profile_;
  const MemberPlace& place_;
  const Oversight& oversight_;
  Leadership& leadership_;
  TaskFlow& tasks_;
  ElectorCallbacks& member_;
  /// The largest one-way latency between members.
  const Duration transit_;

  Succession succession_;
  RootLease lease_;
  /// The least time between its last abdication and the next one, and the end of that time.
  Duration abdication_pause_{};
  Time next_abdication_{};
  RootOffice office_;
  Reorganiser reorganiser_;
  ManagerAudit audit_;
};

}  // namespace conclave

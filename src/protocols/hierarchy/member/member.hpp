// The state and the handlers of a member of a hierarchy. member.cpp describes the protocol and lists its files.
//
// The member owns these parts:
//
//   Leadership    who leads, and the highest known epoch
//   MemberPlace   its manager, its branch, and whether that branch has joined
//   Oversight     the failure detector
//   Supervision   whose work restarts after a loss, and when a manager escalates
//   TaskFlow      every task for which the member is responsible
//   Elector       elections and the life of jobs, if the member is an elector
//
// Leadership, TaskFlow, Elector, Reorganiser and ManagerAudit follow these rules:
//
// - A part's Context lists the state of others that it uses, and most of that is const. Only the member changes its
//   MemberPlace. Only Elector and Reorganiser make a member lead or begin a revision.
// - A part calls the member only through detail/callbacks.hpp. The order of effects is part of the fingerprint.
// - The member only reads the Team. TaskFlow lends it to the Elector while the member leads, so that RootOffice can
//   enqueue the tasks that are ready.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/clock.hpp"
#include "core/clock_tolerance.hpp"
#include "core/derivation.hpp"
#include "protocols/hierarchy/election_messages.hpp"
#include "protocols/hierarchy/member/detail/accusation.hpp"
#include "protocols/hierarchy/member/detail/callbacks.hpp"
#include "protocols/hierarchy/member/detail/leadership.hpp"
#include "protocols/hierarchy/member/detail/task_flow.hpp"
#include "protocols/hierarchy/member/discipline.hpp"
#include "protocols/hierarchy/member/heartbeats.hpp"
#include "protocols/hierarchy/member/labour.hpp"
#include "protocols/hierarchy/member/member_options.hpp"
#include "protocols/hierarchy/member/outgoing_results.hpp"
#include "protocols/hierarchy/member/place.hpp"
#include "protocols/hierarchy/member/pulse.hpp"
#include "protocols/hierarchy/member/send_queue.hpp"
#include "protocols/hierarchy/member/staffing.hpp"
#include "protocols/hierarchy/root/organisation.hpp"
#include "protocols/hierarchy/root/root_office.hpp"
#include "protocols/hierarchy/team/exchange.hpp"
#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

class Elector;
struct HierarchyAmendment;
struct HierarchyIdleQuery;

class HierarchyMember final : public Protocol, private TaskFlowCallbacks, private ElectorCallbacks {
 public:
  using Options = MemberOptions;
  HierarchyMember(const Options& options, const Deployment& deployment);
  ~HierarchyMember() override;
  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation);
  void step(const View& view, const Input& input, Outbox& out) override;

 private:
  // member.cpp
  void handle(const View& view, const Input& input, Outbox& out);
  void start(const View& view, Outbox& out);
  void restart(const View& view, Outbox& out);
  void on_timer(const View& view, TimerKey key, Outbox& out);
  void hear(const View& view, const Message& message, Outbox& out);
  void declare(Outbox& out) const;
  void settle_at_root(const View& view, const HierarchyResult& result, Outbox& out) override;
  void note_effort_at_root(const View& view, const HierarchyResult& effort, Outbox& out) override;
  std::uint32_t kinds_left_to_root() const override;
  const Team& team() const { return tasks_.team(); }

  // places.cpp
  void on_charter(const View& view, AgentId from, const HierarchyCharter& charter, Outbox& out);
  void report_later_term(Epoch refused, Outbox& out) const;
  void on_cores(const View& view, AgentId from, const HierarchyCores& envelope, Outbox& out);
  void on_amendment(const View& view, AgentId from, const HierarchyAmendment& amendment, Outbox& out);
  bool entitled(const View& view, const HierarchyCharter& charter) const;
  void take_root_place(const View& view, std::vector<OrgNode> nodes, bool in_teams, Outbox& out) override;
  void take_place(const View& view, AgentId manager, Epoch epoch, std::vector<OrgNode> nodes,
                  std::vector<AgentId> peers, Outbox& out);
  void tell_bundler(const std::vector<AgentId>& peers, Outbox& out) const;
  std::set<AgentId> unchanged_since(const std::vector<std::vector<OrgNode>>& before) const;
  void send_charter(const View& view, const std::vector<OrgNode>& branch, const std::vector<OrgNode>& base,
                    Outbox& out);
  bool awaits_nobody() const;
  void on_joined(const View& view, AgentId from, const HierarchyJoined& joined, Outbox& out);
  void in_place(const View& view, Outbox& out);
  void leave_place(const View& view, std::string reason, Outbox& out) override;
  void forget_manager() override { place_.forget_manager(); }
  bool placed() const { return place_.placed(); }
  /// True if this member leads and has taken the root's place.
  bool rooted() const { return leadership_.leads() && placed(); }
  /// The epoch of the charters that this member sends to its subordinates. Requires that it is a manager.
  Epoch charter_epoch() const { return place_.nodes()[0].appointment->epoch; }

  // failure_handling.cpp
  void neighbours_changed(const View& view, Outbox& out) override;
  void set_beat(const View& view, Outbox& out);
  void beat(const View& view, Outbox& out);
  void on_beat(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out);
  void on_report_beat(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out);
  HierarchyBeat heartbeat(const View& view, bool to_manager) const;
  void send_beats(const View& view, Duration lag, Outbox& out);
  void on_stray(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out);
  void suspect(const View& view, AgentId agent, Outbox& out) override;
  void lose_report(const View& view, AgentId report, LossReason reason, Outbox& out);
  void resume(const View& view, std::uint64_t incident, Outbox& out);
  void tell_loss(const View& view, AgentId report, LossReason reason, Outbox& out);
  void on_loss(const View& view, AgentId from, const HierarchyLoss& loss, Outbox& out);

  // lost_workers.cpp
  bool counts_lost_workers() const { return options_.worker_loss_limit && oversight_.on(); }
  void announce_running_tasks(const View& view, Outbox& out);
  void blame_tasks(const View& view, AgentId worker, LossReason reason, const LostTasks& running, Outbox& out);
  void restart_without_own_tasks(const View& view, Outbox& out);
  void report_own_restart(const View& view, LostTasks running, Outbox& out);
  void on_restarted_member(const View& view, AgentId member, Time restarted, Outbox& out);
  void on_restart(const View& view, AgentId from, const HierarchyRestart& notice, Outbox& out);
  void on_loss_by_restart(const View& view, AgentId from, const HierarchyLoss& loss, Outbox& out);

  // pool_restarts.cpp
  void lose_readiness(const View& view, Outbox& out);
  void report_lost_readiness(const View& view, Outbox& out) const;
  void on_pool_restart(const View& view, AgentId from, const HierarchyRestart& notice, Outbox& out);

  // probes.cpp
  void on_silence(const View& view, AgentId agent, Outbox& out);
  void probe(const View& view, AgentId agent, Outbox& out) override;
  void on_probe(const View& view, AgentId from, const HierarchyProbe& probe, Outbox& out);

  // retransmission.cpp
  void retransmit(const View& view, Outbox& out);
  Duration loan_retry() const;
  void retransmit_charters(const View& view, Outbox& out);
  void retransmit_to(const View& view, AgentId report, const HierarchyBeat& beat, Outbox& out);
  void on_roll_call(AgentId from, const HierarchyRollCall& call, Outbox& out) const;

  // trust.cpp
  void accuse(const View& view, const MemberAccusation& accusation, Outbox& out) override;
  void on_released(const View& view, AgentId from, const HierarchyReleased& released, Outbox& out);
  void on_idle_query(const View& view, AgentId from, const HierarchyIdleQuery& query, Outbox& out) const;
  void on_alarm_query(AgentId from, const HierarchyAlarmQuery& query, Outbox& out) const;

  // Configuration.
  const MemberOptions options_;
  const Profile profile_;
  /// The largest one-way latency between members.
  const Duration transit_;
  /// The time for one input if a BranchBundler surrounds this member, and otherwise zero.
  const Duration bundled_handling_{};
  const ClockTolerance clocks_;
  const std::unique_ptr<Scheduler> scheduler_;

  // The member's place in the organisation.
  Leadership leadership_;
  /// The manager's appointment in the last charter that this member has obeyed. It is null before the first.
  AppointmentPtr obeyed_;
  /// The gap that the last such charter has stated.
  Duration gap_{};
  MemberPlace place_;
  ManagerContact contact_;
  /// For each subordinate, when its latest charter was sent.
  AgentMap<Time> chartered_;

  // Tasks.
  TaskFlow tasks_;

  // Detection of failures and misbehaviour.
  Oversight oversight_;
  Supervision supervision_;
  Pulse pulse_;
  HeartbeatLog heartbeats_;
  SendQueue send_queue_;
  /// The tasks that each lost subordinate was running. Repeated notices of its loss list them again.
  AgentMap<LostTasks> lost_tasks_;
  /// See HierarchyProfile::restarted.
  std::optional<Time> restarted_;
  /// Under `elastic`: the time of its latest restart, until a root has confirmed that it knows of it.
  std::optional<Time> unready_since_;

  /// Null unless this member is an elector. A member that leads always has one.
  std::unique_ptr<Elector> elector_;
};

}  // namespace conclave

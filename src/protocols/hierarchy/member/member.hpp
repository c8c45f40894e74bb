// The state and the handlers of a member of a hierarchy. member.cpp describes the protocol and lists its files.
#pragma once

#include <map>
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
#include "protocols/hierarchy/member/detail/strike_count.hpp"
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

class ManagerAudit;
class Reorganiser;
struct HierarchyAmendment;
struct HierarchyIdle;
struct HierarchyIdleQuery;

class HierarchyMember final : public Protocol, private ReorganiserCallbacks {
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
  void on_work(const View& view, const WorkFinished& work, Outbox& out);
  void hear(const View& view, const Message& message, Outbox& out);
  void hear_elector(const View& view, const Message& message, Outbox& out);
  void start_without_state(const View& view, Outbox& out);
  void declare(Outbox& out) const;

  // formation.cpp
  void on_profile(const View& view, AgentId from, const HierarchyProfile& profile, Outbox& out);
  void on_job(const View& view, AgentId from, const HierarchyJobPtr& job, Outbox& out);
  void on_open_jobs(const View& view, AgentId from, const HierarchyOpenJobs& answer, Outbox& out);

  // places.cpp
  void on_charter(const View& view, AgentId from, const HierarchyCharter& charter, Outbox& out);
  void on_cores(const View& view, AgentId from, const HierarchyCores& envelope, Outbox& out);
  void on_amendment(const View& view, AgentId from, const HierarchyAmendment& amendment, Outbox& out);
  bool entitled(const View& view, const HierarchyCharter& charter) const;
  void take_root_place(const View& view, std::vector<OrgNode> nodes, bool in_teams, Outbox& out) override;
  void take_place(const View& view, AgentId manager, Epoch epoch, std::vector<OrgNode> nodes,
                  std::vector<AgentId> peers, Outbox& out);
  void keep_one_window();
  void drop_waiting_tasks();
  void take_own_tasks(const View& view, Outbox& out);
  std::set<AgentId> unchanged_since(const std::vector<std::vector<OrgNode>>& before) const;
  void send_charter(const View& view, const std::vector<OrgNode>& branch, const std::vector<OrgNode>& base,
                    Outbox& out);
  bool awaits_nobody() const;
  void on_joined(const View& view, AgentId from, const HierarchyJoined& joined, Outbox& out);
  void in_place(const View& view, Outbox& out);
  void leave_place(const View& view, std::string reason, Outbox& out);
  bool placed() const { return place_.placed(); }
  bool rooted() const { return leadership_.leads() && placed(); }
  /// The epoch of the charters that this member sends to its subordinates. Requires that it is a manager.
  Epoch charter_epoch() const { return place_.nodes()[0].appointment->epoch; }

  // work.cpp
  void on_order(const View& view, AgentId from, const OrderPtr& order, Outbox& out);
  void do_myself(const View& view, const OrderPtr& order, Outbox& out);
  void give_out(const View& view, Outbox& out);
  void on_recall(const View& view, AgentId from, const HierarchyRecall& recall, Outbox& out);
  void on_result(const View& view, AgentId from, const ResultPtr& result, Outbox& out);
  void on_finished(AgentId from, const HierarchyFinished& finished, Outbox& out);
  void on_effort(const View& view, AgentId from, const ResultPtr& effort, Outbox& out);
  bool believable(const View& view, AgentId from, const HierarchyResult& result, Outbox& out);
  void report_own(const View& view, const ResultPtr& result, Outbox& out);
  void report(const View& view, const ResultPtr& result, Outbox& out);
  void settle(const View& view, const HierarchyResult& result, Outbox& out);
  void send_result(AgentId to, const ResultPtr& result, Outbox& out);
  void give_back(const View& view, const std::vector<OrderPtr>& orders, Outbox& out);
  void on_cancel(const View& view, AgentId from, std::uint64_t job, Outbox& out);
  void recall_job(const View& view, std::uint64_t job, Outbox& out);
  bool close_jobs(const View& view, Outbox& out);
  std::vector<TaskName> held() const;
  Team new_team() const;

  // moves.cpp
  void move_waiting_tasks(const View& view, Outbox& out);
  void state_load(Outbox& out);
  void on_reclaim(const View& view, AgentId from, const HierarchyReclaim& request, Outbox& out);
  bool on_returned(const View& view, AgentId from, TaskName name, Outbox& out);
  void lend(const View& view, AgentId peer, const OrderPtr& order, Outbox& out);
  void seek_work(Outbox& out);
  void on_steal(const View& view, AgentId from, const HierarchySteal& steal, Outbox& out);
  bool hear_moves(const View& view, const Message& message, Outbox& out);

  // model_calls.cpp
  HierarchyJobPtr with_call_times(const HierarchyJobPtr& job) const;
  OrderPtr with_delegation_context(const OrderPtr& order) const;
  void report_conversations(const View& view, Outbox& out);

  // direct_data.cpp
  void request_inputs(const HierarchyDelegate& order, Outbox& out) const;
  bool hear_data(const View& view, const Message& message, Outbox& out);
  void on_fetch(const View& view, AgentId from, const HierarchyFetch& fetch, Outbox& out);

  // failure_handling.cpp
  void neighbours_changed(const View& view, Outbox& out);
  void set_beat(const View& view, Outbox& out);
  void beat(const View& view, Outbox& out);
  void on_beat(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out);
  void on_report_beat(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out);
  HierarchyBeat heartbeat(const View& view, bool to_manager) const;
  void send_beats(const View& view, Duration lag, Outbox& out);
  void on_stray(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out);
  void suspect(const View& view, AgentId agent, Outbox& out);
  void lose_report(const View& view, AgentId report, LossReason reason, Outbox& out);
  void blame_tasks(const View& view, AgentId worker, const LostTasks& running, Outbox& out);
  void resume(const View& view, std::uint64_t incident, Outbox& out);
  void give_up(const View& view, std::uint64_t incident, Outbox& out);
  void tell_loss(const View& view, AgentId report, LossReason reason, Outbox& out);
  void on_loss(const View& view, AgentId from, const HierarchyLoss& loss, Outbox& out);
  void remove(const View& view, AgentId gone, AgentId manager, LossReason reason, Outbox& out);

  // probes.cpp
  void on_silence(const View& view, AgentId agent, Outbox& out);
  void on_lease_timer(const View& view, Outbox& out);
  void probe(const View& view, AgentId agent, Outbox& out);
  void on_probe(const View& view, AgentId from, const HierarchyProbe& probe, Outbox& out);

  // retransmission.cpp
  void retransmit(const View& view, Outbox& out);
  Duration loan_retry() const;
  void retransmit_charters(const View& view, Outbox& out);
  void retransmit_to(const View& view, AgentId report, const HierarchyBeat& beat, Outbox& out);
  void call_roll(const View& view, Outbox& out);
  void on_roll_call(AgentId from, const HierarchyRollCall& call, Outbox& out) const;

  // trust.cpp
  void press(const View& view, Outbox& out);
  void take_back_loans(const View& view, Outbox& out);
  void accuse(const View& view, const MemberAccusation& accusation, Outbox& out);
  void on_released(const View& view, AgentId from, const HierarchyReleased& released, Outbox& out);
  void on_idle_query(const View& view, AgentId from, const HierarchyIdleQuery& query, Outbox& out) const;
  void on_idle(const View& view, AgentId from, const HierarchyIdle& idle, Outbox& out);
  void on_alarm_query(AgentId from, const HierarchyAlarmQuery& query, Outbox& out) const;
  void on_false_alarm(const View& view, AgentId from, const HierarchyFalseAlarm& alarm, Outbox& out);

  // leadership.cpp
  void call_election(const View& view, Outbox& out);
  void lead(const View& view, Epoch epoch, Outbox& out);
  void follow(const View& view, AgentId root, Epoch epoch, Outbox& out);
  void step_down(const View& view, std::string reason, Outbox& out);
  void resign(Outbox& out);
  void report_later_term(Epoch refused, Outbox& out) const;
  void on_superseded(const View& view, AgentId from, const HierarchySuperseded& superseded, Outbox& out);
  void keep_lease(const View& view, Outbox& out);
  void on_elector_beat(const View& view, AgentId from, const HierarchyBeat& beat, Outbox& out);

  // Configuration.
  const MemberOptions options_;
  const Profile profile_;
  const Duration transit_;  ///< the largest one-way latency between members
  ResultReplay replay_;
  const ClockTolerance clocks_;
  const std::unique_ptr<Scheduler> scheduler_;

  // The member's place in the organisation.
  Leadership leadership_;
  AppointmentPtr obeyed_;  ///< from the last charter that it has obeyed; null before the first
  MemberPlace place_;
  ManagerContact contact_;
  AgentMap<Time> chartered_;  ///< by subordinate: when its latest charter was sent

  // Tasks.
  Team team_;
  Exchange exchange_;
  const std::unique_ptr<ModelCaller> caller_;  ///< null without the option `caller`
  Labour labour_;
  OutgoingResults outgoing_;
  std::vector<TaskName> brought_;  ///< the tasks that it has from an earlier manager, ascending
  bool load_stated_ = false;       ///< its manager believes that it has hidden load (team/load.hpp)
  Time idle_since_;                ///< when it last had work, or may have missed an order

  // Detection of failures and misbehaviour.
  Oversight oversight_;
  Supervision supervision_;
  Pulse pulse_;
  StrikeCount strikes_;
  HeartbeatLog heartbeats_;
  SendQueue send_queue_;
  AgentMap<LostTasks> lost_tasks_;  ///< by subordinate, for repeated notices of its loss

  // State that only electors use.
  Succession succession_;
  RootOffice office_;

  // State that only the root uses.
  RootLease lease_;
  const std::unique_ptr<Reorganiser> reorganiser_;
  const std::unique_ptr<ManagerAudit> audit_;
};

}  // namespace conclave

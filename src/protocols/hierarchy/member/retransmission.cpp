// Retransmission. Heartbeats drive all of it, and each kind of message has one rule:
//
//   order     a subordinate's heartbeat does not list the task, although the order has had time to arrive
//   charter   the subordinate has not joined, and is silent or its answer was lost
//   query     an owner has not told the elected root which of its jobs are open
//   loan      the peer has not returned a result
//   locate    a task still lacks an input from another worker
//   recall    heartbeats go on listing a task that is settled (root/elector_jobs.cpp)
//   restart   the root has not confirmed that an elastic worker needs another start
//   profile   the member has lost its place, or the root lacks the profile and asks for it in a roll call
//
// The time that messages wait at the member's own link is added to every deadline, and a congested member sends
// nothing periodic, so retransmission cannot fill the link.

#include <algorithm>

#include "protocols/hierarchy/member/member.hpp"
#include "protocols/hierarchy/root/elector.hpp"

namespace conclave {

namespace {

/// Profiles, roll calls and loans are sent again after this many heartbeats.
constexpr std::int64_t kBeatsPerRetry = 10;

}  // namespace

/// Called at each heartbeat.
void HierarchyMember::retransmit(const View& view, Outbox& out) {
  heartbeats_.count();
  if (send_queue_.congested(view)) return;

  tasks_.rebalance(view, out);
  tasks_.retransmit_loans_and_results(view, loan_retry(), out);
  retransmit_charters(view, out);
  report_lost_readiness(view, out);
  if (leadership_.leads()) elector_->ask_owners(view, out);

  if (!heartbeats_.take_period(kBeatsPerRetry)) return;
  if (place_.homeless()) declare(out);
  tasks_.request_missing_inputs(out);
  if (elector_) elector_->on_retry_period(view, out);
}

Duration HierarchyMember::loan_retry() const {
  return oversight_.beat() * kBeatsPerRetry + send_queue_.recent_delay();
}

/// Repeats the charters of subordinates that have been silent since. The others send heartbeats, which retransmit_to()
/// answers.
void HierarchyMember::retransmit_charters(const View& view, Outbox& out) {
  if (team().subordinates().all_joined()) return;
  for (const std::vector<OrgNode>& branch : place_.branches()) {
    const AgentId report = branch[0].holder;
    if (team().subordinates().joined(report) || !oversight_.watches(report) || oversight_.suspects(report)) continue;
    const Time sent = chartered_[report];
    const bool overdue = view.now - sent >= options_.answer_within + send_queue_.recent_delay();
    if (overdue && oversight_.last_heard(report) <= sent && view.unacknowledged_bytes(report) <= kBulkBytes)
      send_charter(view, branch, {}, out);
  }
}

void HierarchyMember::retransmit_to(const View& view, AgentId report, const HierarchyBeat& beat, Outbox& out) {
  const Duration queued = send_queue_.recent_delay();
  const Time sent =
      clocks_.perfect() ? beat.sent : heartbeats_.clock_of(report).earliest_arrival(beat.sent, view.now) - transit_;

  if (!team().subordinates().joined(report) && !send_queue_.congested(view)) {
    if (view.unacknowledged_bytes(report) > kBulkBytes) chartered_[report] = view.now;  // TCP is still sending it
    // On a slow network, many heartbeats cross the charter on its way.
    const bool crossed = sent + oversight_.beat() / 4 < chartered_[report] + queued + transit_;
    // A subordinate that has the charter needs only a reminder to answer.
    const bool reminds =
        beat.under == view.self && beat.epoch == charter_epoch() && (beat.epoch.revision > 1 || view.has_connections());
    for (const std::vector<OrgNode>& branch : place_.branches())
      if (!crossed && branch[0].holder == report)
        send_charter(view, branch, reminds ? branch : std::vector<OrgNode>(), out);
  }

  if (beat.under != view.self) return;
  const Time arrived_if_before = sent - std::max(oversight_.beat(), transit_ * 3 / 2) - queued;
  tasks_.retransmit_orders(view, report, beat.held, arrived_if_before, out);
}

void HierarchyMember::on_roll_call(AgentId from, const HierarchyRollCall& call, Outbox& out) const {
  // A member that has lost its place sends its profile periodically anyway.
  if (from == leadership_.owner_of(call.epoch) && !(call.epoch < leadership_.known()) && !leadership_.leads() &&
      !place_.homeless())
    declare(out);
}

}  // namespace conclave

// Detects members that send heartbeats but misbehave: they withhold tasks, favour one worker, or raise false alarms.
// These offences show only over time, whereas work.cpp detects forged and false results on arrival. Slow machines, long
// tasks and large results are no offence.

#include <algorithm>

#include "protocols/hierarchy/member/idle_messages.hpp"
#include "protocols/hierarchy/member/member.hpp"
#include "protocols/hierarchy/root/manager_audit.hpp"

namespace conclave {

namespace {

constexpr std::string_view kKeptTooLong = "tasks kept too long";

}  // namespace

/// Takes back overdue tasks, and accuses a subordinate that repeatedly keeps tasks too long. The timeout is multiplied
/// by the number of levels in the subordinate's branch.
void HierarchyMember::press(const View& view, Outbox& out) {
  if (options_.task_timeout.count() == 0) return;
  take_back_loans(view, out);
  // A copy, because an accusation may change the branches.
  const std::vector<MemberPlace::BranchHead> heads = place_.heads();
  for (const auto [report, levels] : heads) {
    const Duration most = repeated(options_.task_timeout, levels);
    if (const std::optional<TaskName> name = team_.check_silence(view, report, most, levels)) {
      accuse(view, {report, kKeptTooLong, *name, LossReason::slow}, out);
      continue;
    }
    team_.take_overdue(view, report, most);
    for (const TaskName name : team_.take_offences(view, report, most, levels, place_.epoch(), out)) {
      if (!strikes_.add(report)) continue;
      accuse(view, {report, kKeptTooLong, name, LossReason::slow}, out);
      break;
    }
  }
}

/// A leader answers for the tasks that it has lent, so a hung peer would otherwise get it accused. The recall also ends
/// that peer's excuse for its own late tasks.
void HierarchyMember::take_back_loans(const View& view, Outbox& out) {
  if (!exchange_.has_loans()) return;
  // A lost loan or result must have had time for its retransmission.
  const Duration least = std::max(2 * options_.task_timeout, 3 * loan_retry());
  const auto allowed = [&](const HierarchyDelegate& order, std::uint64_t speed) {
    return team_.loan_allowance(order, speed, least);
  };
  const auto could_start = [&](const HierarchyDelegate& order) { return team_.has_idle_core_for(order); };
  for (const auto& [peer, orders] :
       exchange_.take_overdue({oversight_.beat(), view.now + options_.probation, allowed, could_start})) {
    HierarchyRecall recall;
    recall.epoch = place_.epoch();
    for (const OrderPtr& order : orders) {
      recall.names.push_back(order->name);
      team_.enqueue(order);
    }
    out.send(peer, share(std::move(recall)));
  }
}

void HierarchyMember::accuse(const View& view, const MemberAccusation& accusation, Outbox& out) {
  const auto& [accused, offence, task, reason] = accusation;
  out.emit(MemberAccused{.accused = accused, .offence = std::string(offence), .job = task.job, .task = task.task});
  if (team_.has(accused)) {
    strikes_.clear(accused);
    lose_report(view, accused, reason, out);
  } else if (rooted()) {
    remove(view, accused, kNobody, reason, out);
  }
}

void HierarchyMember::on_idle_query(const View& view, AgentId from, const HierarchyIdleQuery& query,
                                    Outbox& out) const {
  if (!leadership_.is_elector(from) || query.manager != place_.manager() || oversight_.suspects(query.manager)) return;
  if (held().empty() && view.now - idle_since_ >= query.period)
    out.send(from, share(HierarchyIdle{.epoch = query.epoch}));
}

void HierarchyMember::on_idle(const View& view, AgentId from, const HierarchyIdle& idle, Outbox& out) {
  if (!rooted()) return;
  if (const auto accusation = audit_->on_idle(from, idle, {office_.done(), team_.queued(), office_.done_since()}))
    accuse(view, *accusation, out);
}

/// Leaves the place. If the contact was never interrupted, the member notes that the manager may have raised a false
/// alarm.
void HierarchyMember::on_released(const View& view, AgentId from, const HierarchyReleased& released, Outbox& out) {
  if (from != place_.manager() || released.epoch < place_.epoch()) return;
  contact_.on_release(view.now, from, options_.timeout, options_.join_within);
  leave_place(view, "released", out);
}

void HierarchyMember::on_alarm_query(AgentId from, const HierarchyAlarmQuery& query, Outbox& out) const {
  const HierarchyFalseAlarm& claim = contact_.false_alarm();
  if (leadership_.is_elector(from) && query.manager == claim.manager) out.send(from, share(HierarchyFalseAlarm(claim)));
}

void HierarchyMember::on_false_alarm(const View& view, AgentId from, const HierarchyFalseAlarm& alarm, Outbox& out) {
  if (!rooted()) return;
  if (const auto accusation = audit_->on_false_alarm(view, from, alarm)) accuse(view, *accusation, out);
}

}  // namespace conclave

// Accusations, and the testimony that a member gives about its manager when the root asks (root/manager_audit.hpp).

#include <string>

#include "protocols/hierarchy/member/idle_messages.hpp"
#include "protocols/hierarchy/member/member.hpp"
#include "protocols/hierarchy/root/elector.hpp"

namespace conclave {

void HierarchyMember::accuse(const View& view, const MemberAccusation& accusation, Outbox& out) {
  const auto& [accused, offence, task, reason] = accusation;
  out.emit(MemberAccused{.accused = accused, .offence = std::string(offence), .job = task.job, .task = task.task});
  if (team().subordinates().has(accused)) {
    tasks_.clear_strikes(accused);
    lose_report(view, accused, reason, out);
  } else if (rooted()) {
    elector_->remove_member(view, accused, kNobody, reason, out);
  }
}

void HierarchyMember::on_idle_query(const View& view, AgentId from, const HierarchyIdleQuery& query,
                                    Outbox& out) const {
  if (!leadership_.is_elector(from) || query.manager != place_.manager() || oversight_.suspects(query.manager)) return;
  if (tasks_.has_been_idle(view.now, query.period)) out.send(from, share(HierarchyIdle{.epoch = query.epoch}));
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

}  // namespace conclave

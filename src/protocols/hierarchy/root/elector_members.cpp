// Members that register or are lost. Each such report passes the audit of managers before it reaches the reorganiser.

#include <algorithm>
#include <vector>

#include "core/assert.hpp"
#include "protocols/hierarchy/root/elector.hpp"

namespace conclave {

/// Registers a well-formed profile, unless its sender has been dismissed.
void Elector::on_profile(const View& view, AgentId from, const HierarchyProfile& profile, Outbox& out) {
  const bool whole = profile.abilities.size() == profile_.abilities.size() &&
                     profile.capacity.size() == profile_.capacity.size() && profile.roles_max > 0;
  const bool bounded = std::all_of(profile.abilities.begin(), profile.abilities.end(),
                                   [](std::uint32_t ability) { return ability <= kAbilityMost; });
  if (!view.peers.contains(from) || !whole || !bounded) return;

  if (is_root()) {
    audit_.query_alarm(view, from, profile.heard, out);
    const AgentId demoted = audit_.demote_unheard_manager(from, profile.heard);
    if (demoted != kNobody) remove_member(view, demoted, kNobody, LossReason::silent, out);
  }

  if (audit_.is_dismissed(from, view.now)) return;
  Profile believed{profile.abilities, profile.capacity, profile.roles_max, profile.machine};
  if (audit_.is_demoted(from)) believed.abilities[kLead] = 0;  // or the next design would appoint it again
  if (audit_.is_demoted(from)) office_.bar_from_managing(from);
  reorganiser_.register_member(from, std::move(believed), out);

  // Tasks wait at a lone root for a holder of their role. The last absent member may have shown that none will come.
  if (is_root() && tasks_.team().subordinates().empty())
    tasks_.return_untried(
        view, tasks_.root_team().tasks().take_kinds(office_.failing_kinds(view.peers.count), SIZE_MAX), out);
}

void Elector::on_retry_period(const View& view, Outbox& out) {
  reorganiser_.repeat_review();
  if (leadership_.leads() && reorganiser_.registration_closed()) call_roll(view, out);
}

/// A member that has never had a place cannot tell whether its profile was lost or the root has no job for it. The root
/// can, so it asks. The same call reaches a member that was removed before it received its charter.
void Elector::call_roll(const View& view, Outbox& out) {
  std::vector<AgentId> missing;
  for (const AgentId member : view.peers)
    if (!office_.has_profile(member) && !reorganiser_.was_placed(member) && !audit_.is_dismissed(member, view.now))
      missing.push_back(member);
  if (!missing.empty()) {
    HierarchyRollCall call;
    call.epoch = leadership_.known();
    out.multicast(std::move(missing), share(std::move(call)));
  }

  reorganiser_.place_waiting_members(view, out);
}

void Elector::on_loss(const View& view, const HierarchyLoss& loss, Outbox& out) {
  CONCLAVE_ASSERT(is_root());
  const std::vector<OrgNode>& nodes = place_.nodes();
  const std::uint32_t gone = place_of(nodes, loss.gone);
  if (gone == nodes.size() || gone == 0 || nodes[nodes[gone].parent].holder != loss.manager) return;

  if (loss.running) count_lost_worker(view, loss.manager, loss.gone, *loss.running, out);
  remove_member(view, loss.gone, loss.manager, loss.reason, out);
}

void Elector::remove_member(const View& view, AgentId gone, AgentId manager, LossReason reason, Outbox& out) {
  if (const auto accusation = audit_.review_loss(gone, manager, reason, view.now))
    return member_.accuse(view, *accusation, out);
  if (reason != LossReason::silent) office_.bar_from_managing(gone);
  reorganiser_.remove_member(view, gone, reason, out);
}

void Elector::on_idle(const View& view, AgentId from, const HierarchyIdle& idle, Outbox& out) {
  if (!is_root()) return;
  if (const auto accusation = audit_.on_idle(from, idle, work_counts())) member_.accuse(view, *accusation, out);
}

void Elector::on_false_alarm(const View& view, AgentId from, const HierarchyFalseAlarm& alarm, Outbox& out) {
  if (!is_root()) return;
  if (const auto accusation = audit_.on_false_alarm(view, from, alarm)) member_.accuse(view, *accusation, out);
}

}  // namespace conclave

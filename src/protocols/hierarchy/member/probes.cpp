// Probes. A timeout spans only a few heartbeats, so on a lossy network it would soon expire for a live member. A
// manager therefore probes a subordinate whose heartbeat is missing, an elector the root, and the root the electors if
// its lease has not been renewed. A probe carries a heartbeat and is answered with one at once. It changes no timeout.
//
// Subordinates do not probe their manager, because together they would overload one that is late.

#include <algorithm>

#include "protocols/hierarchy/member/member.hpp"
#include "protocols/hierarchy/member/timer_names.hpp"

namespace conclave {

void HierarchyMember::on_silence(const View& view, AgentId agent, Outbox& out) {
  if (agent == place_.manager() && oversight_.watches(agent) &&
      view.now - oversight_.last_heard(agent) > 2 * oversight_.beat())
    tasks_.note_contact_gap(view.now);
  if (!oversight_.watches(agent) || !oversight_.wait_longer(view, agent, out)) return suspect(view, agent, out);
  if (team().joined(agent) || (leadership_.is_elector(view.self) && agent == leadership_.root()))
    probe(view, agent, out);
}

void HierarchyMember::on_lease_timer(const View& view, Outbox& out) {
  if (view.now >= lease_.end()) return step_down(view, "its lease has run out", out);
  for (const AgentId each : succession_.electors())
    if (each != view.self) probe(view, each, out);
  out.set_timer({.name = MemberTimer::kLease}, std::min(lease_.end() - view.now, oversight_.probe_interval()));
}

void HierarchyMember::probe(const View& view, AgentId agent, Outbox& out) {
  if (send_queue_.congested(view)) return;
  HierarchyProbe probe;
  probe.body = share(heartbeat(view, agent == place_.manager()));
  out.send(agent, share(std::move(probe)));
}

void HierarchyMember::on_probe(const View& view, AgentId from, const HierarchyProbe& probe, Outbox& out) {
  const auto* beat = probe.body ? probe.body->as<HierarchyBeat>() : nullptr;
  if (!beat) return;
  on_beat(view, from, *beat, out);
  // Only those answer who would send this member a heartbeat anyway.
  const bool neighbour = from == place_.manager() ||
                         (leadership_.is_elector(view.self) && from == leadership_.root()) ||
                         (leadership_.leads() && leadership_.is_elector(from));
  if (neighbour && !send_queue_.congested(view)) out.send(from, share(heartbeat(view, from == place_.manager())));
}

}  // namespace conclave

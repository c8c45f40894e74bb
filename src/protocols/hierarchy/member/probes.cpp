// Probes. A timeout spans only a few heartbeats, so on a lossy network it would soon expire for a live member. A
// manager therefore probes a subordinate whose heartbeat is missing, an elector the root, and the root the electors if
// its lease has not been renewed. A probe carries a heartbeat and is answered with one at once. It changes no timeout.
//
// Subordinates do not probe their manager, because together they would overload one that is late.

#include <algorithm>

#include "protocols/hierarchy/member/member.hpp"

namespace conclave {

void HierarchyMember::on_silence(const View& view, AgentId agent, Outbox& out) {
  if (agent == place_.manager() && oversight_.watches(agent) &&
      view.now - oversight_.last_heard(agent) > 2 * oversight_.beat())
    tasks_.note_contact_gap(view.now);

  if (!oversight_.watches(agent) || !oversight_.wait_longer(view, agent, out)) return suspect(view, agent, out);
  if (team().subordinates().joined(agent) || (elector_ && agent == leadership_.root())) probe(view, agent, out);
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
  // A member answers only those to which it would send a heartbeat anyway.
  const bool neighbour = from == place_.manager() || (elector_ && from == leadership_.root()) ||
                         (leadership_.leads() && leadership_.is_elector(from));
  if (neighbour && !send_queue_.congested(view)) out.send(from, share(heartbeat(view, from == place_.manager())));
}

}  // namespace conclave

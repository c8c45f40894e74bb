#include "observers/ledgers/end_demand.hpp"

#include <algorithm>

namespace conclave {

Time JointDemand::waits_until(Time faults_end, Time stop_at) const {
  Time latest = kStartOfRun;
  for (const Member& member : members_.current())
    if (member.waits == Waits::honoured && latest != kNever)
      latest = std::max(latest, member.demand->waits_until(faults_end, stop_at));
  return latest;
}

Time JointDemand::latest_deadline(Time now) const {
  Time latest = kStartOfRun;
  for (const Member& member : members_.current()) latest = std::max(latest, member.demand->latest_deadline(now));
  return latest;
}

bool JointDemand::has_failed(Time now) const {
  return std::ranges::any_of(members_.current(),
                             [now](const Member& member) { return member.demand->has_failed(now); });
}

std::vector<AgentRange> JointDemand::stranded_clients(Time now) const {
  std::vector<AgentRange> all;
  for (const Member& member : members_.current())
    for (const AgentRange clients : member.demand->stranded_clients(now)) all.push_back(clients);
  return all;
}

Time JointDemand::effects_due(Time faults_end, Time now) const {
  Time latest = kStartOfRun;
  for (const Member& member : members_.current())
    latest = std::max(latest, member.demand->effects_due(faults_end, now));
  return latest;
}

}  // namespace conclave

// The agents whose events the safety checkers of consensus use.
//
// These are the truthful agents, and the replicas of a crash-tolerant protocol that only lose or delay messages. Such
// faults are within that protocol's model, and the others trust such a replica. As a leader it can be the only one to
// execute an entry, which reaches the clients in its reply and the followers in its snapshot.
//
// A Byzantine protocol needs no such exception: it accepts a reply or a snapshot only from at least f + 1 replicas.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "core/component.hpp"
#include "core/roster.hpp"

namespace conclave {

class SafetyScope {
 public:
  explicit SafetyScope(const Roster& roster) : roster_(roster), only_omits_(roster.size()) {
    for (const Group& group : roster.groups()) {
      const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
      if (!protocol || !protocol->crash_faults_only) continue;
      for (const AgentId id : group.agents) {
        const auto faults = roster.planned_faults(id);
        only_omits_[index(id)] = std::ranges::any_of(faults, omits) && std::ranges::none_of(faults, lies);
      }
    }
  }

  bool covers(AgentId id) const {
    return roster_.truthful(id) || (index(id) < roster_.size() && only_omits_[index(id)]);
  }

  /// True if the agent is Byzantine and may do more than drop or delay messages.
  static bool may_forge(const Roster& roster, AgentId id) {
    if (roster.truthful(id)) return false;
    const auto faults = roster.planned_faults(id);
    return std::ranges::any_of(faults, lies) || std::ranges::none_of(faults, omits);
  }

 private:
  /// True if the behaviour does nothing but drop or delay messages, as a network can.
  static bool omits(const PlannedFault& fault) {
    constexpr std::array<std::string_view, 9> kOmissions{
        "delay", "hidden_lock", "late_votes", "omit", "silent", "silent_views", "starve", "withhold", "withhold_votes"};
    return std::ranges::find(kOmissions, fault.behaviour) != kOmissions.end();
  }
  static bool lies(const PlannedFault& fault) {
    return fault_class_of(fault.behaviour) == FaultClass::byzantine && !omits(fault);
  }

  const Roster& roster_;
  std::vector<bool> only_omits_;  ///< by agent
};

}  // namespace conclave

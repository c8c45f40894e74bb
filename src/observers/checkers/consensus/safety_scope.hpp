// The agents whose events the safety checkers of consensus use.
//
// These are the truthful agents, and those that only lose or delay messages. No protocol can tell such a fault from one
// of the network. These agents can be the only ones to execute a request, so a checker must not skip their events.
// A run's own roster already takes them for truthful. The planned roster, which a user's checker can pass on, does not.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/component.hpp"
#include "core/roster.hpp"

namespace conclave {

class SafetyScope {
 public:
  explicit SafetyScope(const Roster& roster) : roster_(roster), agents_(roster.size()), only_omits_(agents_) {
    for (const Group& group : roster.groups())
      for (const AgentId id : group.agents) {
        const auto faults = roster.planned_faults(id);
        only_omits_[index(id)] = std::ranges::any_of(faults, omits) && std::ranges::none_of(faults, lies);
      }
  }

  [[gnu::always_inline]] bool covers(AgentId id) const {
    return index(id) < agents_ && (roster_.fault_class(id) != FaultClass::byzantine || only_omits_[index(id)]);
  }

  /// True if the agent is or becomes Byzantine, and may do more than drop or delay messages.
  static bool may_forge(const Roster& roster, AgentId id) {
    if (roster.byzantine_since(id) == kNever) return false;
    const auto faults = roster.planned_faults(id);
    return std::ranges::any_of(faults, lies) || std::ranges::none_of(faults, omits);
  }

 private:
  /// True if the behaviour does nothing but drop or delay messages, as a network can.
  static bool omits(const PlannedFault& fault) {
    return traits_of(BehaviourKind::kName, fault.behaviour).fault.only_omits;
  }
  static bool lies(const PlannedFault& fault) { return standing_under(fault.behaviour) == Standing::byzantine; }

  const Roster& roster_;
  std::uint32_t agents_;
  std::vector<bool> only_omits_;  ///< The index is the agent's number.
};

}  // namespace conclave

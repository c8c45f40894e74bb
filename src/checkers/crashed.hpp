// The faulty replicas of a scenario that do nothing but crash. Their decisions and executions are checked, also after a
// restart without state, when they may repeat them but not contradict them. No replica is Byzantine in that case, so a
// violation is due to the lost state.
//
// Only the end of the run shows that a replica has no other fault, so its events are kept until then.
//
// Kept for checkers written against earlier releases. New ones use Roster::truthful() and observe/fault_timeline.hpp.
#pragma once

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "checkers/crash_faults.hpp"
#include "core/event.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

class Crashed {
 public:
  /// Takes an event that a faulty agent has emitted.
  void keep(const Event& event) {
    if (liars_.contains(event.agent)) return;
    if (const auto* fault = event.record->as<FaultInjected>()) {
      if (!only_crashes(*fault)) {
        liars_.insert(event.agent);
        kept_.erase(event.agent);
        return;
      }
      crashed_.insert(event.agent);
      if (!forgets(event)) return;
    } else if (!event.record->as<Decided>() && !event.record->as<Executed>() && !event.record->as<Checkpointed>()) {
      return;
    }
    kept_[event.agent].push_back(event);
  }

  /// Calls judge(event) for the kept events of one such replica after the other, each in order, and discards them.
  template <class Judge>
  void release(Judge&& judge) {
    for (const auto& [replica, events] : std::exchange(kept_, {}))
      if (crashed_.contains(replica))
        for (const Event& event : events) judge(event);
  }

  /// True if the event reports a restart without state.
  static bool forgets(const Event& event) { return fault_effect(event) == FaultEffect::restarted_without_state; }

 private:
  std::map<AgentId, std::vector<Event>> kept_;
  std::set<AgentId> crashed_;
  std::set<AgentId> liars_;  ///< The replicas that have had any other fault.
};

}  // namespace conclave

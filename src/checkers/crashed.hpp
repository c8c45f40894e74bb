// Replicas that the scenario has corrupted and that do nothing but crash. They are held to what they decide and
// execute, also when they come back without their memory: then they may do it again, but not otherwise. Nobody lies
// there, so what goes wrong is what forgetting breaks.
//
// Whether a replica does nothing else is known at the end, so what it did is kept until then.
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
  /// Takes what an agent says that is not honest.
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

  /// Calls judge(event) for what these replicas have done, one after the other, each in order. Forgets it.
  template <class Judge>
  void release(Judge&& judge) {
    for (const auto& [replica, events] : std::exchange(kept_, {}))
      if (crashed_.contains(replica))
        for (const Event& event : events) judge(event);
  }

  /// True if this event is that the agent comes back without its memory.
  static bool forgets(const Event& event) { return fault_effect(event) == FaultEffect::restarted_without_state; }

 private:
  std::map<AgentId, std::vector<Event>> kept_;
  std::set<AgentId> crashed_;
  std::set<AgentId> liars_;  ///< those that did anything else
};

}  // namespace conclave

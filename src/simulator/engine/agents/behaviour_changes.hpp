// When each behaviour of a run has first changed what each of its agents does (core/faults/change_watch.hpp).
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "core/faults/first_change.hpp"
#include "core/ids.hpp"

namespace conclave {

/// The position of a behaviour in the scenario's `faults`, and one of its agents.
using FaultOfAgent = std::pair<std::uint32_t, AgentId>;

class BehaviourChanges {
 public:
  /// Call it before the run. During the run, each agent writes only to its own entries.
  void add(FaultOfAgent fault) { changes_.try_emplace(fault); }
  /// Returns nullptr if the behaviour is not watched at this agent.
  FirstChange* find(FaultOfAgent fault) {
    const auto found = changes_.find(fault);
    return found == changes_.end() ? nullptr : &found->second;
  }

  /// Saves the comparisons in a run whose times() nobody reads.
  void stop_watching() {
    for (auto& [fault, change] : changes_) change.confirm(kStartOfRun);
  }

  /// The time is kNever if the behaviour has changed nothing.
  std::map<FaultOfAgent, Time> times() const {
    std::map<FaultOfAgent, Time> all;
    for (const auto& [fault, change] : changes_) all.emplace_hint(all.end(), fault, change.at());
    return all;
  }

 private:
  std::map<FaultOfAgent, FirstChange> changes_;
};

}  // namespace conclave

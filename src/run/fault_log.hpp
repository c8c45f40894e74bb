// Records which truthful agents were down or slow, and when, as a cause of undone or late work in any family.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "observe/fault_timeline.hpp"

namespace conclave {

class FaultLog final : public Observer {
 public:
  /// Borrows the roster. Without `behaviours`, only outages can occur.
  FaultLog(const Roster& roster, bool behaviours) : roster_(&roster), behaviours_(behaviours), timeline_(roster) {}

  EventKinds interests() const override {
    return behaviours_ ? FaultTimeline::kInterests : EventKinds{EventKind::stopped, EventKind::restarted};
  }
  void observe(const Event& event) override;

  bool any_slow() const { return any_slow_; }
  /// One clause for each period, for the earliest few.
  std::vector<std::string> causes(Time end) const;

 private:
  const Roster* roster_;
  bool behaviours_;
  FaultTimeline timeline_;
  bool any_slow_ = false;
  std::set<std::pair<AgentId, std::string>> clock_faults_;  ///< those that were injected, with their names
};

}  // namespace conclave

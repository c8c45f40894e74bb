// Finds the leader of a group at a given time, for faults such as "crash whoever leads at 2 s".
//
// All agents of the group get the behaviour, behind a gate that bypasses it for all but the leader (leader_rule.hpp).
// Agents cannot decide this locally: where leaders rotate, two of them would often both believe that they lead.
//
// Only steps up to one lookahead before the given time count. No other agent can have heard of a later step, and all
// earlier ones have already been run, so the choice is the same in both executors and needs no lock.
#pragma once

#include <mutex>
#include <optional>
#include <vector>

#include "core/layer.hpp"
#include "simulator/engine/agents/leader_rule.hpp"

namespace conclave {

class LeaderChoice final : public LayerGate {
 public:
  /// Requires that the executor runs no step at or after `at` until it has run all steps before `at - lookahead`.
  LeaderChoice(LeaderRule rule, Time at, Duration lookahead);

  Time at() const { return at_; }
  /// Requires that the sender is in the group.
  void note_sent(AgentId sender, Time now, const Meaning& meaning);
  bool bypasses(const View& view) const override;
  /// Returns kNobody if the group had no leader at that time. Call it after the run.
  AgentId leader() const { return choose(); }

 private:
  AgentId choose() const;

  const LeaderRule rule_;
  const Time at_;
  const Time observed_until_;
  /// The latest progress of each rank. An agent writes only its own entry.
  std::vector<std::optional<LeaderRule::Progress>> latest_;
  mutable std::once_flag chosen_;
  mutable AgentId leader_ = kNobody;
};

}  // namespace conclave

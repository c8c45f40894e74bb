// Finds the leader of a group at a given time, for faults such as "crash whoever leads at 2 s".
//
// All agents of the group get the behaviour, behind a gate that bypasses it for all but the leader (leader_rule.hpp).
// Agents cannot decide this locally: where leaders rotate, two of them would often both believe that they lead.
//
// Only steps up to one lookahead before the given time count. No other agent can have heard of a later step, and all
// earlier ones have already been run, so the choice is the same in both executors and needs no lock.
#pragma once

#include <atomic>
#include <memory>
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
  AgentRange group() const { return rule_.group(); }
  /// Requires that the agent is in the group.
  void note_effect(AgentId member, Time now, const Effect& effect);
  bool bypasses(const View& view) const override;
  /// Returns kNobody if the group had no leader at that time. It is final once the run has reached that time.
  AgentId leader() const { return choose(); }
  /// True if the group has shown a leader at any time so far.
  bool has_seen_leader() const { return has_later_sign_ || choose() != kNobody; }

 private:
  AgentId choose() const;

  const LeaderRule rule_;
  const Time at_;
  const Time observed_until_;
  /// The best sign of each rank. An agent writes only its own entry.
  std::vector<std::optional<LeaderSign>> best_;
  std::atomic<bool> has_later_sign_ = false;
  mutable std::once_flag chosen_;
  mutable AgentId leader_ = kNobody;
};

/// One choice for each behaviour with BehaviourFault::leader_only, in the order of the faults.
using LeaderChoices = std::vector<std::shared_ptr<const LeaderChoice>>;

/// An observer that implements this interface gets the choices before the first event.
class LeaderChoiceReader {
 public:
  virtual void set_leader_choices(const LeaderChoices& choices) = 0;

 protected:
  ~LeaderChoiceReader() = default;
};

}  // namespace conclave

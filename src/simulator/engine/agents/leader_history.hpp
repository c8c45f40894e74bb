// The leaders of one group at many times, for a trial run on one thread (engine/setup/named_leaders.hpp). Each is the
// agent that a LeaderChoice for its time finds, but the cost of a message does not grow with the number of times.
#pragma once

#include <optional>
#include <vector>

#include "simulator/engine/agents/leader_rule.hpp"

namespace conclave {

class LeaderHistory {
 public:
  /// Requires ascending times. Only steps up to one `lookahead` before a time count for it.
  LeaderHistory(LeaderRule rule, std::vector<Time> times, Duration lookahead);

  AgentRange group() const { return rule_.group(); }
  /// The steps of different agents need not come in the order of their times.
  void note_effect(AgentId member, Time now, const Effect& effect);
  /// The leader at one of the times by the signs so far, or kNobody. It is final once the run has reached that time.
  AgentId leader_at(Time at) const;
  /// True if the group has shown a leader at any time so far.
  bool has_seen_leader() const { return rule_.leader(best_.back()) != kNobody; }

 private:
  const LeaderRule rule_;
  const std::vector<Time> times_;
  const Duration lookahead_;
  /// The best sign before each of the first times. The last entry also holds for all further times.
  std::vector<std::optional<LeaderSign>> best_{std::nullopt};
};

}  // namespace conclave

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
  void note_sent(AgentId sender, Time now, const Meaning& meaning);
  /// The leader at one of the times by the messages so far, or kNobody. It is final once the run has reached that time.
  AgentId leader_at(Time at) const;

 private:
  struct Lead {
    LeaderRule::Progress progress;
    AgentId sender;
  };

  const LeaderRule rule_;
  const std::vector<Time> times_;
  const Duration lookahead_;
  /// The furthest lead before each of the first times. The last entry also holds for all further times.
  std::vector<std::optional<Lead>> leads_{std::nullopt};
};

}  // namespace conclave

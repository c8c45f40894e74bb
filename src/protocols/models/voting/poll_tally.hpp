// Counts the votes of one poll. The result depends on which votes have arrived, but not on their order.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "words/models/vote_rule.hpp"
#include "words/models/votes.hpp"

namespace conclave {

class PollTally {
 public:
  explicit PollTally(const VoteRule& rule)
      : votes_(rule.samples()), arrived_(rule.samples()), absent_(rule.samples()) {}

  /// Only the first vote of a sample counts. kNoAnswer abstains. Requires a sample of the rule.
  void add(std::uint32_t sample, Answer answer);
  bool has(std::uint32_t sample) const { return arrived_[sample]; }
  /// True if all votes have arrived or, with `early`, if the absent ones cannot change the result.
  bool is_settled(const VoteRule& rule) const;
  /// The result of the votes so far. The caller fills in which poll it is.
  PollClosed result(const VoteRule& rule) const;

 private:
  std::vector<Answer> votes_;
  std::vector<bool> arrived_;
  std::map<Answer, std::uint32_t> counts_;
  std::uint32_t absent_;
  std::uint32_t abstentions_ = 0;
  Answer leader_ = kNoAnswer;
  std::uint32_t most_ = 0;    ///< The number of the leader's votes.
  std::uint32_t second_ = 0;  ///< The most votes of any other answer.
};

}  // namespace conclave

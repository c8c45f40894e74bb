#include "protocols/models/voting/poll_tally.hpp"

#include <algorithm>

namespace conclave {

void PollTally::add(std::uint32_t sample, Answer answer) {
  if (arrived_[sample]) return;
  arrived_[sample] = true;
  votes_[sample] = answer;
  absent_--;
  if (answer == kNoAnswer) {
    abstentions_++;
    return;
  }

  const std::uint32_t count = ++counts_[answer];
  if (answer != leader_) second_ = std::max(second_, std::min(count, most_));
  if (count <= most_) return;
  leader_ = answer;
  most_ = count;
}

bool PollTally::is_settled(const VoteRule& rule) const {
  if (absent_ == 0) return true;
  const bool won = most_ >= rule.needed() && most_ > second_ + absent_;
  return rule.options().early && (won || most_ + absent_ < rule.needed());
}

PollClosed PollTally::result(const VoteRule& rule) const {
  PollClosed closed{.votes = votes_, .absent = absent_, .at_deadline = !is_settled(rule)};
  if (most_ < rule.needed()) {
    closed.reason = most_ + absent_ + abstentions_ >= rule.needed() ? kTooFewVotes : kSplitVote;
  } else if (most_ == second_ && rule.options().ties == VoteTies::undecided) {
    closed.reason = kTiedVote;
  } else {
    const auto leads = [&](Answer answer) { return answer != kNoAnswer && counts_.at(answer) == most_; };
    closed.answer = *std::ranges::find_if(votes_, leads);
  }
  return closed;
}

}  // namespace conclave

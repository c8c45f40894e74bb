// What the trial runs have shown about the leaders at a list of times, and how far the next trial goes.
//
// A trial names the known leaders and the guessed ones. The leaders that it finds are right up to and including the
// first time at which it has not named the same agents. So every trial settles at least one more time. If none of its
// guesses was wrong, the leaders that it finds later are the next guesses.
//
// After a wrong guess, trials look less far ahead. So useless guesses cost little more than one trial for each time.
#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/ids.hpp"

namespace conclave {

class LeaderGuesses {
 public:
  /// For each of the first times, the leaders of the groups that are wanted at that time.
  using Leaders = std::vector<std::vector<AgentId>>;

  explicit LeaderGuesses(std::size_t times) : times_(times), ahead_(times) {}

  /// The number of times whose leaders are settled.
  std::size_t known() const { return known_; }
  bool is_done() const { return known_ == times_; }
  /// The settled leaders, and then the guessed ones.
  const Leaders& leaders() const { return leaders_; }
  /// The number of times that the next trial reaches.
  std::size_t reach() const { return std::min(times_, leaders_.size() + ahead_); }
  /// True if the next trial can pass through states that the run itself does not have.
  bool is_speculative() const { return reach() > known_ + 1; }

  /// Takes the leaders that a trial has found at the times from known() up to reach().
  void note_trial(const Leaders& found) {
    CONCLAVE_ASSERT(!is_done() && known_ + found.size() == reach());
    std::size_t right = 0;
    while (known_ + right < leaders_.size() && leaders_[known_ + right] == found[right]) right++;
    const bool has_wrong_guess = known_ + right < leaders_.size();

    leaders_.resize(known_);
    leaders_.insert(leaders_.end(), found.begin(), found.end());
    known_ = std::min(known_ + right + 1, leaders_.size());

    if (has_wrong_guess) {
      leaders_.resize(known_);
      ahead_ = 2 * right + 1;
    } else {
      ahead_ = std::min(2 * ahead_, times_);
    }
  }

  /// A speculative trial has failed, which the run itself need not do. The next one is not speculative.
  void note_failure() {
    CONCLAVE_ASSERT(is_speculative());
    leaders_.resize(known_);
    ahead_ = 1;
  }

 private:
  std::size_t times_;
  std::size_t ahead_;  ///< The next trial passes this many times beyond those of `leaders_`.
  std::size_t known_ = 0;
  Leaders leaders_;
};

}  // namespace conclave

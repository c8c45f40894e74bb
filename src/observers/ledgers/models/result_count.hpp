// Counts the results of honest agents: correct, wrong or undecided.
#pragma once

#include <cstdint>
#include <vector>

#include "core/checker.hpp"
#include "core/containers/flat_map.hpp"
#include "words/models/answers.hpp"

namespace conclave {

struct ShareInterval {
  double low = 0;
  double high = 1;
};

/// Wilson's 95% score interval for a share of trials, each of which counts as `weight` independent ones. Requires
/// 0 < trials and successes <= trials.
ShareInterval wilson_interval(std::uint64_t successes, std::uint64_t trials, double weight = 1);

class ResultCount {
 public:
  /// Borrows the roster.
  explicit ResultCount(const RunFacts& facts) : roster_(facts.roster), key_(facts.seed), announces_(roster_.size()) {}

  /// Takes emitted events, and returns true if this one accepts or abandons a result. An agent that announces its
  /// results with ResultWanted ends each at most once.
  bool observe(const Event& event);

  std::uint64_t total() const { return correct_ + wrong_ + undecided(); }
  std::uint64_t correct() const { return correct_; }
  std::uint64_t wrong() const { return wrong_; }
  /// The number of results that are abandoned, truncated or unfinished.
  std::uint64_t undecided() const { return seeks_answers() ? abandoned_ + truncated_ + unfinished_ : 0; }
  std::uint64_t unfinished() const { return seeks_answers() ? unfinished_ : 0; }
  /// The share of all results that is correct. Requires total() > 0.
  double accuracy() const { return static_cast<double>(correct_) / static_cast<double>(total()); }
  /// Groups with the same workload have the same tasks.
  std::uint64_t distinct_tasks() const { return seeks_answers() ? results_of_task_.size() : 0; }
  /// The 95% interval of the share that `count` results have. The results of one task may all be equal, so it has
  /// Kish's effective sample size, which is distinct_tasks() if all tasks have equally many. Requires total() > 0.
  ShareInterval interval(std::uint64_t count) const {
    return wilson_interval(count, total(), static_cast<double>(total()) / static_cast<double>(sum_of_squares_));
  }

 private:
  /// False if tasks succeed only without an answer. The failed ones alone would then give an accuracy of 0.
  bool seeks_answers() const { return !has_plain_completion_ || correct_ + wrong_ + truncated_ > 0; }
  void add_result(TaskKey task);
  void remove_result(TaskKey task);
  bool close(AgentId owner, TaskKey task);

  const Roster& roster_;
  AnswerKey key_;
  std::vector<bool> announces_;  ///< True for each agent that has emitted a ResultWanted.
  FlatMap<2, bool> open_;        ///< The announced results that have not ended, by agent and task.
  FlatMap<1, std::uint32_t> results_of_task_;
  std::uint64_t sum_of_squares_ = 0;  ///< The sum of the squares of the values in `results_of_task_`.
  std::uint64_t correct_ = 0;
  std::uint64_t wrong_ = 0;
  std::uint64_t abandoned_ = 0;
  std::uint64_t truncated_ = 0;
  std::uint64_t unfinished_ = 0;
  bool has_plain_completion_ = false;
};

}  // namespace conclave

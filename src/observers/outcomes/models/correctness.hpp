// How many of a run's results are right. It compares the results that honest agents accept with the answer key.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <utility>

#include "core/summary_figures.hpp"
#include "observers/ledgers/models/result_count.hpp"

namespace conclave {

class Correctness {
 public:
  /// Borrows the roster.
  explicit Correctness(const RunFacts& facts) : results_(facts), key_(facts.seed) {}

  /// Takes every emitted event.
  void observe(const Event& event);

  std::uint64_t correct() const { return results_.correct(); }
  /// `cost` is that of all calls of the run, in the currency of the prices, if it is known.
  nlohmann::ordered_json value(std::optional<double> cost) const;
  void add_figures(std::optional<double> cost, SummaryFigures& figures) const;

 private:
  struct Mean {
    double sum = 0;
    std::uint64_t count = 0;
    void add(double value) {
      sum += value;
      count++;
    }
    double value() const { return sum / static_cast<double>(count); }
  };
  struct Answers {
    double accuracy = 0;  ///< The mean accuracy that the scenario gave these answers.
    std::uint64_t count = 0;
    std::uint64_t right = 0;
  };
  struct Reviews {
    std::uint64_t accepted = 0;
    std::uint64_t rejected = 0;
  };

  void on_answer(const AnswerGiven& given);
  void on_accepted(const ResultAccepted& result);
  std::optional<double> single_accuracy(TaskKey task) const;
  /// The expected accuracy of one attempt at each task without votes or reviews.
  std::optional<double> single_agent_accuracy() const;
  std::uint64_t reviews() const {
    return of_right_.accepted + of_right_.rejected + of_wrong_.accepted + of_wrong_.rejected;
  }

  ResultCount results_;
  AnswerKey key_;
  std::map<std::pair<std::string, std::string>, Answers> answers_;  ///< The key is the model and the kind of task.
  FlatMap<1, Mean> inputs_;                                         ///< The accuracies of the attempts at each task.
  Mean single_;  ///< The mean accuracy of one attempt, over the results that have ended.
  Mean single_accepted_;
  bool has_jobs_ = false;  ///< An accepted result had parts.
  Reviews of_right_;
  Reviews of_wrong_;
};

}  // namespace conclave

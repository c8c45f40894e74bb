// Whether a model's answer or review is right. Accuracy is an input; nothing here predicts it.
//
// Each task has a success probability q from Beta(p k, (1 - p) k), where p is the accuracy and k = 1 / correlation - 1.
// All attempts at the task share q. So an attempt succeeds with probability p, and two attempts have that correlation.
//
// q itself is never computed. The task has a uniform number u, which makes q the u-quantile, and the attempt has a
// uniform number v. It succeeds if v < q, which is the same as F(v) < u. Models with different accuracies can share u,
// and then find the same tasks hard. Sampling q from two Gamma variates would underflow at high correlations, and could
// not couple two models.
//
// Every result is a pure function of the seed, the task, the model's name and the number of the sample. So no state is
// shared, timing changes no answer, and designs can be compared on the same tasks.
//
// So that different designs face the same tasks, their random numbers are keyed by the seed, the requester's rank, the
// request, and the task's place in a job or lot.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/params.hpp"
#include "words/models/answer_events.hpp"
#include "words/models/beta_distribution.hpp"

namespace conclave {

/// An option such as `80%`, or `{ default: 80%, code: 60% }` by kind of task.
struct ProbabilityByKind {
  Probability otherwise{};
  std::map<std::string, Probability, std::less<>> kinds{};
};

template <>
struct ParamType<ProbabilityByKind> {
  static std::string name() { return "probability, or map from kind of task to probability"; }
  static std::string schema();
  static std::optional<ProbabilityByKind> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const ProbabilityByKind& probability);
};

/// The base of a model's options.
struct AnswerOptions {
  ProbabilityByKind accuracy{Probability::of(1)};
  Factor correlation = Factor::of(0.45);
  Probability common_wrong_answer = Probability::of(1);
  bool shared_difficulty = true;
  ProbabilityByKind false_acceptance{};
  ProbabilityByKind false_rejection{};
};

template <class Options>
Params<Options> with_answer_params(Params<Options> table) {
  return table
      .add("accuracy", &Options::accuracy,
           "probability that an answer is right; `{ default: 80%, code: 60% }` sets it by kind of task")
      .add("correlation", &Options::correlation,
           "correlation between the errors of two attempts at one task, or of two reviews of one answer",
           {.most = Factor::of(1)})
      .add("common_wrong_answer", &Options::common_wrong_answer,
           "probability that a wrong answer is the task's common wrong answer; otherwise it equals no other answer")
      .add(
          "shared_difficulty", &Options::shared_difficulty,
          "whether the model finds the same tasks hard as other models; if false, its errors are independent of theirs")
      .add("false_acceptance", &Options::false_acceptance, "probability that a review accepts a wrong answer")
      .add("false_rejection", &Options::false_rejection, "probability that a review rejects a right answer");
}

/// The right answers of a run. For providers, checkers and outcomes; no other protocol may use it.
class AnswerKey {
 public:
  explicit AnswerKey(std::uint64_t seed) : answers_(seed, "model answers") {}

  bool is_right(const TaskAnswer& given) const { return given.answer == faultless(given.task, {}); }
  bool is_right(const ResultAccepted& result) const;
  /// What faultless work on these inputs yields. It is the right answer only if all inputs are right.
  Answer faultless(TaskKey task, std::span<const TaskAnswer> inputs) const;
  /// The wrong answer that models tend to give instead of `faultless`.
  static Answer common_wrong(Answer faultless);

 private:
  Stream answers_;
};

/// One attempt at a task. It borrows its arguments.
struct AnswerQuery {
  TaskKey task = 0;
  std::string_view kind{};
  std::uint64_t sample = 0;              ///< It tells attempts apart. A retry of a call keeps it.
  std::span<const TaskAnswer> inputs{};  ///< The results of other tasks that this one builds on.
};

/// Trials that succeed with a given probability, and are correlated if they share a `level`.
class CorrelatedTrials {
 public:
  CorrelatedTrials(Probability success, double correlation);
  double probability() const { return success_.value(); }
  /// Both arguments are random words. A lower level makes success more likely.
  bool succeeds(std::uint64_t level, std::uint64_t trial) const;

 private:
  Probability success_;
  bool identical_;                        ///< The correlation is 1.
  std::optional<BetaDistribution> beta_;  ///< It is absent if the probability or the correlation is 0 or 1.
};

class AnswerModel {
 public:
  AnswerModel(const AnswerOptions& options, std::string_view model, std::uint64_t seed);

  /// The provider emits the results of both.
  AnswerGiven answer(const AnswerQuery& question) const;
  /// Judges `answer` as work on the question's inputs, whether those are right or not.
  ReviewGiven review(const AnswerQuery& question, Answer answer) const;

 private:
  class TrialsByKind {
   public:
    TrialsByKind(const ProbabilityByKind& probability, double correlation);
    const CorrelatedTrials& of(std::string_view kind) const;

   private:
    CorrelatedTrials otherwise_;
    std::map<std::string, CorrelatedTrials, std::less<>> kinds_;
  };

  std::string model_;
  AnswerKey key_;
  TrialsByKind accuracy_;
  TrialsByKind false_acceptance_;
  TrialsByKind false_rejection_;
  Probability common_wrong_answer_;
  Stream difficulties_;
  Stream attempts_;
};

}  // namespace conclave

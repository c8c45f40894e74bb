#include "words/models/answers.hpp"

#include <algorithm>

#include "core/distribution.hpp"
#include "core/hash.hpp"

namespace conclave {
namespace {

constexpr std::string_view kOtherKinds = "default";

/// Answers of models are even and not 0, so that a Byzantine agent that flips the lowest bit is always wrong.
Answer answer_from(std::uint64_t word) {
  return (word >> 13 | std::uint64_t{1} << 51) << 1;
}

}  // namespace

std::string ParamType<ProbabilityByKind>::schema() {
  const std::string one = ParamType<Probability>::schema();
  return R"({"anyOf":[)" + one + R"(,{"type":"object","required":["default"],"additionalProperties":)" + one + "}]}";
}

std::optional<ProbabilityByKind> ParamType<ProbabilityByKind>::read(const Value& value, Diagnostics& diagnostics) {
  if (!value.is_map()) {
    const std::optional<Probability> all = ParamType<Probability>::read(value, diagnostics);
    return all ? std::optional(ProbabilityByKind{*all}) : std::nullopt;
  }

  if (!value.find(kOtherKinds)) {
    diagnostics.error(value.at, "the map has no key `default`",
                      "expected a probability for all other kinds of task, as in `{ default: 80%, code: 60% }`");
    return std::nullopt;
  }

  ProbabilityByKind result;
  for (const auto& entry : value.entries) {
    const std::optional<Probability> one = ParamType<Probability>::read(entry.value, diagnostics);
    if (!one) continue;
    Probability& probability = entry.key == kOtherKinds ? result.otherwise : result.kinds[entry.key];
    probability = *one;
  }
  return result;
}

Value ParamType<ProbabilityByKind>::write(const ProbabilityByKind& probability) {
  Value otherwise = ParamType<Probability>::write(probability.otherwise);
  if (probability.kinds.empty()) return otherwise;
  Value map = Value::map();
  map.set(std::string(kOtherKinds), std::move(otherwise));
  for (const auto& [kind, one] : probability.kinds) map.set(kind, ParamType<Probability>::write(one));
  return map;
}

bool AnswerKey::is_right(const ResultAccepted& result) const {
  if (result.answer != kNoAnswer && !is_right(TaskAnswer{result.task, result.answer})) return false;
  if (result.answer == kNoAnswer && result.parts.empty()) return false;
  return std::ranges::all_of(result.parts, [&](const TaskAnswer& part) { return is_right(part); });
}

Answer AnswerKey::faultless(TaskKey task, std::span<const TaskAnswer> inputs) const {
  std::uint64_t errors = 0;  // It is a sum, so that the order of the inputs does not matter.
  for (const TaskAnswer& input : inputs)
    if (input.answer != answer_from(answers_.child(input.task).at(0)))
      errors += mix(mix(input.task + 1) + input.answer);
  return answer_from(answers_.child(task).at(errors));
}

Answer AnswerKey::common_wrong(Answer faultless) {
  return answer_from(mix(faultless));
}

CorrelatedTrials::CorrelatedTrials(Probability success, double correlation)
    : success_(success), identical_(correlation >= 1) {
  const double p = success.value();
  if (p <= 0 || p >= 1 || correlation <= 0 || identical_) return;
  const double k = 1 / correlation - 1;
  beta_.emplace(p * k, (1 - p) * k);
}

bool CorrelatedTrials::succeeds(std::uint64_t level, std::uint64_t trial) const {
  if (!beta_) return success_.hits(identical_ ? level : trial);
  return beta_->cumulative(unit_interval(trial)) < unit_interval(~level);
}

AnswerModel::TrialsByKind::TrialsByKind(const ProbabilityByKind& probability, double correlation)
    : otherwise_(probability.otherwise, correlation) {
  for (const auto& [kind, one] : probability.kinds) kinds_.emplace(kind, CorrelatedTrials(one, correlation));
}

const CorrelatedTrials& AnswerModel::TrialsByKind::of(std::string_view kind) const {
  const auto found = kinds_.find(kind);
  return found == kinds_.end() ? otherwise_ : found->second;
}

AnswerModel::AnswerModel(const AnswerOptions& options, std::string_view model, std::uint64_t seed)
    : model_(model),
      key_(seed),
      accuracy_(options.accuracy, options.correlation.value()),
      false_acceptance_(options.false_acceptance, options.correlation.value()),
      false_rejection_(options.false_rejection, options.correlation.value()),
      common_wrong_answer_(options.common_wrong_answer),
      difficulties_(Stream(seed, "task difficulty").child(options.shared_difficulty ? 0 : hash64(model, 1))),
      attempts_(Stream(seed, "model attempts").child(hash64(model, 1))) {}

AnswerGiven AnswerModel::answer(const AnswerQuery& question) const {
  const CorrelatedTrials& trials = accuracy_.of(question.kind);
  const Stream attempt = attempts_.child(question.task).child(question.sample);
  AnswerGiven given;
  given.task = question.task;
  given.sample = question.sample;
  given.model = model_;
  given.kind = question.kind;
  given.accuracy = trials.probability();
  given.answer = key_.faultless(question.task, question.inputs);

  if (trials.succeeds(difficulties_.child(question.task).at(0), attempt.at(0))) return given;
  const bool common = common_wrong_answer_.hits(attempt.at(1));
  given.answer = common ? AnswerKey::common_wrong(given.answer) : answer_from(attempt.at(2));
  return given;
}

ReviewGiven AnswerModel::review(const AnswerQuery& question, Answer answer) const {
  const bool faultless = answer == key_.faultless(question.task, question.inputs);
  const CorrelatedTrials& errors = (faultless ? false_rejection_ : false_acceptance_).of(question.kind);
  const bool errs = errors.succeeds(difficulties_.child(question.task).child(answer).at(0),
                                    attempts_.child(question.task).child(question.sample).child(answer).at(0));

  ReviewGiven given;
  given.task = question.task;
  given.sample = question.sample;
  given.answer = answer;
  given.accepted = faultless != errs;
  given.kind = question.kind;
  return given;
}

}  // namespace conclave

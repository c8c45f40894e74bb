#include "observers/outcomes/models/correctness.hpp"

#include <fmt/format.h>

#include <cmath>

#include "core/text/wording.hpp"
#include "observers/outcomes/values.hpp"
#include "words/models/review_inverted.hpp"

namespace conclave {
namespace {

OrderedJson quotient_or_null(double dividend, std::uint64_t divisor) {
  return divisor > 0 ? OrderedJson(dividend / static_cast<double>(divisor)) : OrderedJson();
}

/// Removes the binary rounding of an option's probability, which has eight decimals.
double in_option_steps(double probability) {
  constexpr double kSteps = 1e8;
  return std::round(probability * kSteps) / kSteps;
}

}  // namespace

void Correctness::observe(const Event& event) {
  const Record& record = *event.record;
  if (const auto* given = record.as<AnswerGiven>()) {
    on_answer(*given);
  } else if (const auto* review = record.as<ReviewGiven>()) {
    Reviews& counts = key_.is_right(TaskAnswer{review->task, review->answer}) ? of_right_ : of_wrong_;
    std::uint64_t& verdicts = review->accepted ? counts.accepted : counts.rejected;
    verdicts++;
  } else if (const auto* inverted = record.as<ReviewInverted>()) {
    Reviews& counts = key_.is_right(TaskAnswer{inverted->task, inverted->answer}) ? of_right_ : of_wrong_;
    // A Byzantine provider can send a verdict that no model gave.
    if (std::uint64_t& before = inverted->accepted ? counts.rejected : counts.accepted; before > 0) before--;
    std::uint64_t& after = inverted->accepted ? counts.accepted : counts.rejected;
    after++;
  } else if (results_.observe(event)) {
    if (const auto* accepted = record.as<ResultAccepted>()) return on_accepted(*accepted);
    if (const auto accuracy = single_accuracy(record.as<ResultAbandoned>()->task)) single_.add(*accuracy);
  }
}

void Correctness::on_answer(const AnswerGiven& given) {
  Answers& answers = answers_[{given.model, given.kind}];
  answers.count++;
  answers.accuracy += (given.accuracy - answers.accuracy) / static_cast<double>(answers.count);
  if (key_.is_right(TaskAnswer{given.task, given.answer})) answers.right++;
  inputs_[{given.task}].add(given.accuracy);
}

void Correctness::on_accepted(const ResultAccepted& result) {
  const std::vector<TaskAnswer> whole{{result.task, result.answer}};
  double all_right = 1;
  for (const TaskAnswer& part : result.parts.empty() ? whole : result.parts) {
    const std::optional<double> accuracy = single_accuracy(part.task);
    if (!accuracy) return;
    all_right *= *accuracy;
  }

  has_jobs_ = has_jobs_ || !result.parts.empty();
  single_accepted_.add(all_right);
  single_.add(all_right);
}

std::optional<double> Correctness::single_accuracy(TaskKey task) const {
  const Mean* found = inputs_.find({task});
  return found ? std::optional(found->value()) : std::nullopt;
}

std::optional<double> Correctness::single_agent_accuracy() const {
  // An abandoned job does not list its tasks, so only accepted ones count if there are jobs.
  if (has_jobs_) return single_accepted_.value();
  // More tasks than results means that there are jobs, although none was accepted.
  if (single_accepted_.count == 0 && inputs_.size() > results_.total()) return std::nullopt;
  return single_.count > 0 ? std::optional(single_.value()) : std::nullopt;
}

OrderedJson Correctness::value(std::optional<double> cost) const {
  const std::uint64_t total = results_.total();
  const auto right = static_cast<double>(correct());
  const ShareInterval interval = total > 0 ? results_.interval(correct()) : ShareInterval{};
  const std::optional<double> single = single_agent_accuracy();

  auto by_model = OrderedJson::array();
  for (const auto& [name, answers] : answers_)
    by_model.push_back({{"model", name.first},
                        {"kind", name.second},
                        {"answers", answers.count},
                        {"right", answers.right},
                        {"input_accuracy", in_option_steps(answers.accuracy)}});

  return {{"results", total},
          {"distinct_tasks", results_.distinct_tasks()},
          {"correct", correct()},
          {"accepted_wrong", results_.wrong()},
          {"undecided", results_.undecided()},
          {"unfinished", results_.unfinished()},
          {"accuracy", quotient_or_null(right, total)},
          {"accuracy_low", total > 0 ? OrderedJson(interval.low) : OrderedJson()},
          {"accuracy_high", total > 0 ? OrderedJson(interval.high) : OrderedJson()},
          {"accuracy_of_accepted", quotient_or_null(right, correct() + results_.wrong())},
          {"single_agent_accuracy", single ? OrderedJson(in_option_steps(*single)) : OrderedJson()},
          {"cost_per_correct", cost ? quotient_or_null(*cost, correct()) : OrderedJson()},
          {"reviews",
           {{"accepted_right", of_right_.accepted},
            {"accepted_wrong", of_wrong_.accepted},
            {"rejected_right", of_right_.rejected},
            {"rejected_wrong", of_wrong_.rejected}}},
          {"by_model", std::move(by_model)},
          {"definitions",
           {{"accuracy",
             "correct results divided by all results, with a 95% Wilson interval that counts distinct tasks. It "
             "follows from each model's `accuracy`, which is an input and is not predicted"},
            {"undecided", "results that were abandoned, truncated, or `unfinished` when the run ended"},
            {"single_agent_accuracy",
             "the expected accuracy of one attempt at each of the same tasks, without votes or reviews"}}}};
}

void Correctness::add_figures(std::optional<double> cost, SummaryFigures& figures) const {
  if (const std::uint64_t total = results_.total(); total > 0) {
    figures.add(fmt::format("{} of {} correct · {} accepted wrong · {} undecided", correct(), counted(total, "result"),
                            results_.wrong(), results_.undecided()));
    if (cost && *cost > 0 && correct() > 0)
      figures.add(fmt::format("cost {} per correct result", rounded_number(*cost / static_cast<double>(correct()))));
    figures.new_line();

    const ShareInterval interval = results_.interval(correct());
    const std::uint64_t distinct = results_.distinct_tasks();
    figures.add_key(fmt::format("accuracy {:.1f}% (95% interval {:.1f}% to {:.1f}%{})", 100 * results_.accuracy(),
                                100 * interval.low, 100 * interval.high,
                                distinct < total ? ", from " + counted(distinct, "distinct task") : ""));
    if (const auto single = single_agent_accuracy())
      figures.add_key(fmt::format("single agent {:.1f}%", 100 * *single));
    figures.add_key("a model's accuracy is an input");
    figures.new_line();
  }

  if (reviews() > 0)
    figures.add(fmt::format("reviews accepted {} right and {} wrong answers, and rejected {} right and {} wrong",
                            of_right_.accepted, of_wrong_.accepted, of_right_.rejected, of_wrong_.rejected));
}

}  // namespace conclave

// How answers and votes appear in reports, and the note about a kind of task that no call had.

#include <fmt/format.h>

#include <set>

#include "core/reporting.hpp"
#include "words/models/answers.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {
namespace {

/// A misspelt kind silently gets the `default`, and kinds are known only when calls name them.
class UnusedKinds final : public WarningSource {
 public:
  bool reads_record(const RecordType& kind) const override { return is_kind_among<AnswerGiven, ReviewGiven>(kind); }

  void observe(const Event& event) override {
    dispatch<AnswerGiven, ReviewGiven>(*event.record, [&](const auto& given) { seen_.insert(given.kind); });
  }

  Advisories advisories(const RunFacts& facts) const override {
    std::set<std::string> named;
    for (const Group& group : facts.roster.groups()) {
      const ProviderOptions provider = provider_options(facts.estimate, group).value_or(ProviderOptions{});
      for (const ModelOptions& model : provider.models)
        for (const ProbabilityByKind* option : {&model.accuracy, &model.false_acceptance, &model.false_rejection})
          for (const auto& [kind, probability] : option->kinds) named.insert(kind);
    }

    Advisories found;
    for (const std::string& kind : named) {
      if (seen_.contains(kind)) continue;
      const std::string near = nearest(kind, {seen_.begin(), seen_.end()});
      found.note("unknown_name",
                 fmt::format("a model has a probability for the kind `{}`, but no task of that kind was answered{}",
                             kind, near.empty() ? "" : "; did you mean `" + near + "`?"),
                 {{"option", "models"}, {"name", kind}, {"nearest", near}});
    }
    return found;
  }

 private:
  std::set<std::string> seen_;
};

const bool answers_registered =
    add_warning_source<UnusedKinds>("unused kinds of tasks", "models") &&
    add_phrases({
        {"answer_given", "has {model} answer task {task} with {answer} (sample {sample})"},
        {"poll_closed", "counts the votes of poll {poll} of {@requester}, with the result {answer}"},
        {"poll_opened", "opens poll {poll} on task {task}"},
        {"result_abandoned", "gives up task {task}: {reason}"},
        {"result_accepted", "accepts a result for task {task}"},
        {"result_wanted", "needs a result for task {task}"},
        {"review_given", "reviews the answer {answer} to task {task} (accepted: {accepted})"},
        {"review_inverted", "inverts the review of the answer {answer} to task {task} (accepted: {accepted})"},
        {TaskCompleted().type->name, "completes task {task}"},  // Only Python emits it, and finds it by name.
        {"vote_cast", "votes for {answer} on task {task} of {@requester}"},
    });

}  // namespace
}  // namespace conclave

// Notes about options of models that had no effect. Agents in Python choose their calls freely, so this is known only
// after the run.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/component.hpp"
#include "core/reporting.hpp"
#include "words/models/events.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {
namespace {

bool contains_text(const Value& options, const std::string& wanted) {
  return options.text == wanted ||
         std::ranges::any_of(options.items, [&](const Value& item) { return contains_text(item, wanted); }) ||
         std::ranges::any_of(options.entries, [&](const auto& entry) { return contains_text(entry.value, wanted); });
}

/// A fallback is named, although a run without faults may never call it.
bool is_named_by_caller(const std::string& model, const RunFacts& facts) {
  return std::ranges::any_of(facts.roster.groups(), [&](const Group& group) {
    const Value* options = facts.estimate.options(group.name, group.protocol);
    return group.protocol != ProtocolCatalog::built_in_name(kModelProvider) && options &&
           contains_text(*options, model);
  });
}

bool is_ever_positive(const ProbabilityByKind& probability) {
  return probability.otherwise.value() > 0 ||
         std::ranges::any_of(probability.kinds, [](const auto& kind) { return kind.second.value() > 0; });
}

class UnusedModelOptions final : public WarningSource {
 public:
  void observe(const Event& event) override {
    if (const auto* sent = event.record->as<CallSent>()) asked_.insert(sent->model);
    if (event.record->as<ReviewGiven>()) any_review_ = true;
    if (const auto* closed = event.record->as<CallClosed>()) {
      std::uint64_t& longest = served_[closed->model];
      longest = std::max(longest, closed->tokens.input);
      any_cached_ = any_cached_ || closed->tokens.cached > 0;
      any_written_ = any_written_ || closed->usage().terms.cache_written > 0;
    }
  }

  Advisories advisories(const RunFacts& facts) const override {
    Advisories found;
    if (served_.empty()) return found;
    for (const Group& group : facts.roster.groups()) {
      const ProviderOptions provider = provider_options(facts.estimate, group).value_or(ProviderOptions{});
      for (const ModelOptions& model : provider.models) {
        const auto note = [&](std::string_view option, std::string_view reason) {
          const std::string path = fmt::format("agents.{}.{}.models{}", group.name, group.protocol, option);
          found.note(kNoEffect,
                     fmt::format("`{}`{} `{}` has no effect, because {}", path, option.empty() ? ": the model" : " of",
                                 model.name, reason),
                     {{"option", path}, {"model", model.name}});
        };

        const bool is_default = &model == &provider.models.front();
        if (!is_default && !asked_.contains(model.name) && !is_named_by_caller(model.name, facts))
          note("", "no caller names it");
        if (!served_.contains(model.name)) continue;

        if (!any_review_ && is_ever_positive(model.false_acceptance)) note(".false_acceptance", "no call was a review");
        if (!any_review_ && is_ever_positive(model.false_rejection)) note(".false_rejection", "no call was a review");
        if (!any_written_ && model.cache)
          note(".cache", "no call had `cache_context` or `cached_tokens` with at least `min_tokens`");
        if (!any_cached_ && model.prices && model.prices->cached_input)
          note(".prices.cached_input", "no call had cached tokens");
        if (model.prices && model.prices->long_context && served_.at(model.name) <= model.prices->long_context->above)
          note(".prices.long_context", "no call had more input tokens than `above`");
      }
    }
    return found;
  }

 private:
  std::set<std::string> asked_;
  std::map<std::string, std::uint64_t> served_;  ///< The longest input that each model has served.
  bool any_review_ = false;
  bool any_cached_ = false;
  bool any_written_ = false;
};

const bool registered = add_warning_source<UnusedModelOptions>("unused options of models", "models");

}  // namespace
}  // namespace conclave

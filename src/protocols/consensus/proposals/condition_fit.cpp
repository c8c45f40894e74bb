#include "protocols/consensus/proposals/condition_fit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "core/assert.hpp"
#include "core/text/utf8.hpp"
#include "words/consensus/proposal_list.hpp"

namespace conclave {

namespace {

std::string offered_fact_text(const OfferedFact& value) {
  return fmt::format("`{}` of the proposal `{}` is `{}`", value.fact->name, value.proposal, value.fact->text);
}

bool is_offered_number(const OfferedFact& value) {
  return value.fact->number.has_value();
}

/// Returns true for a text such as `5 kg` or `~5`, and false for one such as `unknown` or `#DIV/0!`.
bool is_text_like_number(const ProposalFact& fact) {
  const auto first = std::ranges::find_if(fact.text, [](char each) { return is_digit(each) || is_letter(each); });
  return !fact.number && first != fact.text.end() && is_digit(*first);
}

/// Returns an empty text unless the condition, or a part of it, refuses values only because of their type.
std::string fact_type_problem(const FactCondition& condition, std::span<const OfferedFact> values) {
  for (const std::string_view text : condition.texts_like_ranges())
    if (std::ranges::none_of(values, [&](const OfferedFact& value) { return value.fact->text == text; }))
      return fmt::format(
          "the condition `{}` on `{}` is a text that no proposal has, because a range or a bound needs numbers; "
          "write it with `..`, `<=` or `>=`, and use plain numbers in it and in the facts, such as 20250630 for a date",
          text, condition.fact());

  for (const OfferedFact& value : values)
    if (is_text_like_number(*value.fact) && condition.is_numeric() && !condition.allows(*value.fact))
      return fmt::format("{}, which is a text, so it cannot meet `{}`; write the facts as plain numbers",
                         offered_fact_text(value), condition.text());

  const auto is_allowed = [&](const OfferedFact& value) { return condition.allows(*value.fact); };
  if (std::ranges::any_of(values, is_offered_number) || std::ranges::any_of(values, is_allowed)) return {};

  const auto is_truth_value = [](const OfferedFact& value) {
    return value.fact->text == "true" || value.fact->text == "false";
  };
  if (std::ranges::all_of(values, is_truth_value) && !condition.allows({.text = "true"}) &&
      !condition.allows({.text = "false"}))
    return fmt::format("{}, and no truth value meets `{}`; write the condition as `true` or `false`",
                       offered_fact_text(values.front()), condition.text());

  if (!condition.is_numeric()) return {};
  return fmt::format(
      "{}, which is a text like all its values, so no proposal meets `{}`; write the facts as plain numbers",
      offered_fact_text(values.front()), condition.text());
}

/// Returns 5 for `5%`, and `5%` for 5.
ProposalFact with_percent_toggled(const ProposalFact& fact) {
  if (!fact.text.ends_with('%')) return proposal_fact({}, fact.text + "%");
  return proposal_fact({}, fact.text.substr(0, fact.text.find_first_of(" %")));
}

/// `5%` may stand for 0.05, so a comparison is refused if its digits alone would give another answer, or if the `%` is
/// only in a title.
std::string percent_problem(const FactCondition& condition, std::span<const OfferedFact> values) {
  for (const OfferedFact& value : values) {
    if (!condition.differs_in_percent(*value.fact)) continue;
    const bool is_allowed = condition.allows(*value.fact);
    if (value.has_percent_title || is_allowed != condition.allows(with_percent_toggled(*value.fact)))
      return fmt::format("{}, which {} `{}`, because 1 means 100%; write both with `%`, or both without it",
                         offered_fact_text(value), is_allowed ? "meets" : "does not meet", condition.text());
  }
  return {};
}

}  // namespace

void check_condition_fit(const FactCondition& condition, std::span<const OfferedFact> values, Location at,
                         Diagnostics& diagnostics) {
  CONCLAVE_ASSERT(!values.empty());

  const bool has_only_numbers = std::ranges::all_of(values, is_offered_number);
  for (const OfferedFact& value : values) {
    const std::string_view remedy = condition.mismatch(*value.fact, has_only_numbers);
    if (remedy.empty()) continue;

    diagnostics.error(at,
                      fmt::format("{}, which cannot be compared with `{}`", offered_fact_text(value), condition.text()),
                      std::string(remedy));
    return;
  }

  std::string problem = fact_type_problem(condition, values);
  if (problem.empty()) problem = percent_problem(condition, values);
  if (!problem.empty()) diagnostics.error(at, problem);
}

}  // namespace conclave

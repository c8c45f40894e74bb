#include "protocols/consensus/proposals/condition_fit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "core/assert.hpp"
#include "words/consensus/proposal_list.hpp"

namespace conclave {

namespace {

std::string offered_fact_text(const OfferedFact& value) {
  return fmt::format("`{}` of the proposal `{}` is `{}`", value.fact->name, value.proposal, value.fact->text);
}

bool is_offered_number(const OfferedFact& value) {
  return value.fact->number.has_value();
}

/// Returns an empty text unless the condition, or a part of it, has a type that none of the values can meet.
std::string fact_type_problem(const FactCondition& condition, std::span<const OfferedFact> values) {
  for (const std::string_view text : condition.texts_like_ranges())
    if (std::ranges::none_of(values, [&](const OfferedFact& value) { return value.fact->text == text; }))
      return fmt::format(
          "the condition `{}` on `{}` is a text that no proposal has, because a range needs numbers; "
          "write its ends and the facts as numbers, such as 20250630 for a date",
          text, condition.fact());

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

/// A unit in a title must be in the condition too. Elsewhere `5%` may stand for 0.05. That gets a note if the digits
/// alone would give other answers, and a warning if only they would tell the values apart, or allow any of them.
void check_percent_fit(const FactCondition& condition, std::span<const OfferedFact> values, Advisories& found) {
  const OfferedFact* example = nullptr;
  bool has_percent_title = false;
  std::size_t compared = 0, allowed = 0, allowed_by_digits = 0;
  for (const OfferedFact& value : values) {
    if (!condition.differs_in_percent(*value.fact)) continue;
    const bool is_allowed = condition.allows(*value.fact);
    const bool is_allowed_by_digits = condition.allows(with_percent_toggled(*value.fact));

    compared++;
    allowed += is_allowed;
    allowed_by_digits += is_allowed_by_digits;
    has_percent_title = has_percent_title || value.has_percent_title;
    if (is_allowed != is_allowed_by_digits || (!example && value.has_percent_title)) example = &value;
  }
  if (!example) return;

  const std::string text = fmt::format(
      "{}, which {} `{}`, because 1 means 100%; write both with `%`, or both without it", offered_fact_text(*example),
      condition.allows(*example->fact) ? "meets" : "does not meet", condition.text());
  const bool treats_all_alike = allowed == 0 || allowed == compared;
  if (has_percent_title || (treats_all_alike && allowed_by_digits > 0)) {
    found.warn("mismatched_condition", text, {{"fact", condition.fact()}});
  } else {
    found.note("mismatched_condition", text, {{"fact", condition.fact()}});
  }
}

}  // namespace

Advisories check_condition_fit(const FactCondition& condition, std::span<const OfferedFact> values, Location at,
                               Diagnostics& diagnostics) {
  CONCLAVE_ASSERT(!values.empty());

  const bool has_only_numbers = std::ranges::all_of(values, is_offered_number);
  for (const OfferedFact& value : values) {
    const std::string_view remedy = condition.mismatch(*value.fact, has_only_numbers);
    if (remedy.empty()) continue;

    diagnostics.error(at,
                      fmt::format("{}, which cannot be compared with `{}`", offered_fact_text(value), condition.text()),
                      std::string(remedy));
    return {};
  }

  Advisories found;
  if (const std::string problem = fact_type_problem(condition, values); !problem.empty()) {
    found.warn("mismatched_condition", problem, {{"fact", condition.fact()}});
  } else {
    check_percent_fit(condition, values, found);
  }
  return found;
}

}  // namespace conclave

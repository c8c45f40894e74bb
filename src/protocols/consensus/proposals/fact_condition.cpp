#include "protocols/consensus/proposals/fact_condition.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "core/options/number_range.hpp"
#include "core/text/utf8.hpp"
#include "words/consensus/proposal_list.hpp"

namespace conclave {

namespace {

constexpr const char* kFactConditionForms =
    "expected a value, a list of allowed values, a range such as `1..5`, a bound such as `\"<= 0.05\"`, or "
    "`{ value: 100, tolerance: 2% }`";

struct TolerantFact {
  std::string value;
  Probability tolerance;
};

}  // namespace

FactCondition::FactCondition(const Value::Entry& entry, Diagnostics& diagnostics) : fact_(entry.key) {
  if (!entry.value.is_list())
    add(entry.value, diagnostics);
  else if (entry.value.items.empty())
    diagnostics.error(entry.value.at, fmt::format("the list allows no value of `{}`", fact_), kFactConditionForms);
  for (const Value& item : entry.value.items) add(item, diagnostics);

  for (const Alternative& each : alternatives_) text_ += (text_.empty() ? "" : ", ") + each.text;
  if (alternatives_.size() > 1) text_.insert(0, "one of ");

  if (allows_every_number())
    diagnostics.error(entry.value.at, "the list allows every number, because one of its conditions suffices",
                      "write two bounds as a range, such as `1..5`");
}

bool FactCondition::allows_every_number() const {
  Range gap;
  for (const Alternative& each : alternatives_) {
    if (each.range && std::isinf(each.range->low)) gap.low = std::max(gap.low, each.range->high);
    if (each.range && std::isinf(each.range->high)) gap.high = std::min(gap.high, each.range->low);
  }
  return alternatives_.size() > 1 && gap.low >= gap.high;
}

std::optional<FactCondition::Range> FactCondition::exact(std::string_view written) {
  const ProposalFact value = proposal_fact({}, written);
  if (!value.number) return std::nullopt;
  return Range{*value.number, *value.number, value.unit};
}

void FactCondition::add(const Value& value, Diagnostics& diagnostics) {
  if (value.is_map()) return add_tolerant(value, diagnostics);
  if (!value.is_scalar()) return diagnostics.error(value.at, "found " + value.describe(), kFactConditionForms);

  std::string compact = value.text;
  std::erase(compact, ' ');
  const ProposalFact plain = proposal_fact({}, value.text, value.quoted);
  std::optional<Range> range = read_number_range<Range>(compact, exact);
  if (!plain.number && exact(compact)) range.reset();  // A quoted number is a text.

  const std::size_t dots = compact.find("..");
  const bool compares = compact.find_first_of("<>=!") == 0 || (dots != compact.npos && exact(compact.substr(0, dots)));
  if (range ? range->low > range->high : compares)
    diagnostics.error(value.at,
                      fmt::format("`{}` is {}", value.text, range ? "an empty range" : "no number, bound or range"),
                      kFactConditionForms);

  alternatives_.push_back({plain.text, range, compact.find('%') != compact.npos});
}

void FactCondition::add_tolerant(const Value& value, Diagnostics& diagnostics) {
  static const auto table =
      Params<TolerantFact>()
          .require("value", &TolerantFact::value, "expected value")
          .require("tolerance", &TolerantFact::tolerance, "largest relative deviation from the value");
  const std::size_t errors = diagnostics.count();
  TolerantFact terms;
  table.read(value, &terms, diagnostics);
  if (diagnostics.count() != errors) return;

  const std::optional<Range> middle = exact(terms.value);
  if (!middle) return diagnostics.error(value.at, "a tolerance needs a numeric value", kFactConditionForms);
  const double width = std::abs(middle->low) * terms.tolerance.value();
  alternatives_.push_back({fmt::format("{} within {}", terms.value, conclave::text(terms.tolerance)),
                           Range{middle->low - width, middle->high + width, middle->kind}, terms.value.ends_with('%')});
}

/// Zero needs no unit, whether it is the fact or a bound.
bool FactCondition::Alternative::shares_unit(const ProposalFact& fact) const {
  if (!range || !fact.number) return false;
  return range->kind == fact.unit || (fact.unit.empty() && *fact.number == 0) ||
         (range->kind.empty() && !std::isnormal(range->low) && !std::isnormal(range->high));
}

bool FactCondition::Alternative::allows(const ProposalFact& fact) const {
  // Larger whole numbers, such as identifiers, can differ although they round to the same double.
  constexpr double kExactBelow = 0x1p53;
  if (!range) return fact.text == text;
  if (range->low == range->high && (!fact.number || std::abs(range->low) >= kExactBelow)) return fact.text == text;
  return fact.number && shares_unit(fact) && *fact.number >= range->low && *fact.number <= range->high;
}

bool FactCondition::allows(const ProposalFact& fact) const {
  return std::ranges::any_of(alternatives_, [&](const Alternative& each) { return each.allows(fact); });
}

bool FactCondition::is_numeric() const {
  return std::ranges::all_of(alternatives_, [](const Alternative& each) { return each.range.has_value(); });
}

bool FactCondition::differs_in_percent(const ProposalFact& fact) const {
  if (fact.number.value_or(0) == 0 || !fact.unit.empty()) return false;

  return std::ranges::any_of(alternatives_, [&](const Alternative& each) {
    const bool needs_unit = each.range && (std::isnormal(each.range->low) || std::isnormal(each.range->high));
    return needs_unit && each.is_in_percent != fact.text.ends_with('%');
  });
}

std::vector<std::string_view> FactCondition::texts_like_ranges() const {
  std::vector<std::string_view> texts;
  for (const Alternative& each : alternatives_) {
    const std::string& text = each.text;
    const bool compares = text.find("..") != std::string::npos || text.starts_with("≤") || text.starts_with("≥");
    if (!each.range && compares && std::ranges::any_of(text, is_digit)) texts.emplace_back(text);
  }
  return texts;
}

std::string FactCondition::refusal(const ProposalFact* fact) const {
  if (!fact) return fmt::format("{} is missing, but must be {}", fact_, text_);
  if (allows(*fact)) return {};
  if (!fact->number && is_numeric())
    return fmt::format("{} is the text \"{}\", but must be {}", fact_, fact->text, text_);
  return fmt::format("{} is {}, but must be {}", fact_, fact->text, text_);
}

std::string_view FactCondition::mismatch(const ProposalFact& fact, bool has_only_numbers) const {
  const auto all = [&](const auto& holds) {
    return !alternatives_.empty() && std::ranges::all_of(alternatives_, holds);
  };
  const auto is_truth_value = [](const auto& value) { return value.text == "true" || value.text == "false"; };
  if (all(is_truth_value) && !is_truth_value(fact)) return "list the values that are allowed, as in `[true, Yes]`";

  if (!fact.number) return {};
  if (all([&](const Alternative& each) { return each.range && !each.shares_unit(fact); }))
    return "give both a unit of the same kind";
  if (has_only_numbers && all([](const Alternative& each) { return !each.range && !exact(each.text); }))
    return kFactConditionForms;

  for (const Alternative& each : alternatives_) {
    const std::optional<Range> quoted = each.range || each.text == fact.text ? std::nullopt : exact(each.text);
    if (quoted && quoted->low == *fact.number)
      return "the fact is a number and the condition a text; remove the quotes, or begin both with a letter";
  }
  return {};
}

}  // namespace conclave

#include "protocols/consensus/proposals/fact_condition.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "core/options/number_range.hpp"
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
  alternatives_.push_back({plain.text, range});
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
                           Range{middle->low - width, middle->high + width, middle->kind}});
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

std::string FactCondition::refusal(const NamedProposal* proposal) const {
  const ProposalFact* fact = proposal ? proposal->find(fact_) : nullptr;
  if (!fact) return fmt::format("{} is missing, but must be {}", fact_, text_);
  if (std::ranges::any_of(alternatives_, [&](const Alternative& each) { return each.allows(*fact); })) return {};
  const auto is_numeric = [](const Alternative& each) { return each.range.has_value(); };
  if (!fact->number && std::ranges::all_of(alternatives_, is_numeric))
    return fmt::format("{} is the text \"{}\", but must be {}", fact_, fact->text, text_);
  return fmt::format("{} is {}, but must be {}", fact_, fact->text, text_);
}

bool FactCondition::has_other_unit(const ProposalFact& fact) const {
  return fact.number && !alternatives_.empty() && std::ranges::all_of(alternatives_, [&](const Alternative& each) {
           return each.range && !each.shares_unit(fact);
         });
}

}  // namespace conclave

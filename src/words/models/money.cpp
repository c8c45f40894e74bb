#include "words/models/money.hpp"

#include <fmt/format.h>

#include <string>

#include "core/text/decimal.hpp"

namespace conclave {
namespace {

constexpr std::size_t kMoneyDecimals = 12;

/// The digits on one side of the point may be missing. Nothing if the amount is too large or too fine.
std::optional<Money> parse_money(std::string written) {
  if (written.starts_with('.'))
    written.insert(written.begin(), '0');
  else if (written.ends_with('.'))
    written.push_back('0');
  const auto picos = decimal_steps(written, Money::kUnit, Money::kUnitsMax * Money::kUnit);
  return picos ? std::optional(Money{*picos}) : std::nullopt;
}

}  // namespace

std::string text(Money amount) {
  std::string digits = fmt::format("{}.{:012}", amount.picos / Money::kUnit, amount.picos % Money::kUnit);
  digits.erase(digits.find_last_not_of('0') + 1);
  if (digits.back() == '.') digits.pop_back();
  return digits;
}

std::optional<Money> ParamType<Money>::read(const Value& value, Diagnostics& diagnostics) {
  const std::optional<Money> amount = value.is_scalar() ? parse_money(value.text) : std::nullopt;
  if (!amount)
    diagnostics.error(value.at, fmt::format("{} is not an amount of money", value.describe()),
                      fmt::format("expected a number without a currency, such as `2.50`: at most {}, with at most {} "
                                  "decimals",
                                  Money::kUnitsMax, kMoneyDecimals));
  return amount;
}

}  // namespace conclave

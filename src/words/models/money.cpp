#include "words/models/money.hpp"

#include <fmt/format.h>

#include <string_view>

namespace conclave {
namespace {

constexpr std::size_t kMoneyDecimals = 12;

/// Digits with an optional decimal point. Nothing if the amount is too large or too fine.
std::optional<Money> parse_money(std::string_view written) {
  const std::size_t point = std::min(written.find('.'), written.size());
  const std::string_view whole = written.substr(0, point);
  std::string fraction(written.substr(std::min(point + 1, written.size())));
  if ((whole.empty() && fraction.empty()) || fraction.size() > kMoneyDecimals) return std::nullopt;
  fraction.resize(kMoneyDecimals, '0');
  constexpr std::uint64_t kMost = Money::kUnitsMax * Money::kUnit;
  std::uint64_t picos = 0;
  for (const char digit : std::string(whole) + fraction) {
    if (digit < '0' || digit > '9' || picos > kMost / 10) return std::nullopt;
    picos = picos * 10 + static_cast<std::uint64_t>(digit - '0');
  }
  return picos <= kMost ? std::optional(Money{picos}) : std::nullopt;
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

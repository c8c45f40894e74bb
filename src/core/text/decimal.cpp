#include "core/text/decimal.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

namespace {

using DecimalWord = decltype(Decimal::mantissa);

// The product of a mantissa and a factor stays below 10^38, the highest power of ten in 128 bits.
constexpr DecimalWord kFullMantissa = DecimalWord{100'000'000'000} * 1'000'000'000'000;
constexpr std::uint64_t kDecimalFactorLimit = 100'000'000'000'000;
constexpr std::int64_t kDecimalPlacesMax = 38;

bool has_digit_at(std::string_view text, std::size_t position) {
  return position < text.size() && text[position] >= '0' && text[position] <= '9';
}

/// Removes an exponent such as `e-05` from the front of `text`. Returns 0 if there is none.
std::int64_t take_decimal_exponent(std::string_view& text) {
  constexpr std::int64_t kSaturation = 1'000'000'000'000;
  if (text.size() < 2 || (text[0] != 'e' && text[0] != 'E')) return 0;
  const bool negative = text[1] == '-';
  const std::size_t first = negative || text[1] == '+' ? 2 : 1;
  if (!has_digit_at(text, first)) return 0;

  std::int64_t exponent = 0;
  for (text.remove_prefix(first); has_digit_at(text, 0); text.remove_prefix(1))
    exponent = std::min(exponent * 10 + (text[0] - '0'), kSaturation);
  return negative ? -exponent : exponent;
}

}  // namespace

std::optional<Decimal> Decimal::take(std::string_view& text) {
  if (!has_digit_at(text, 0)) return std::nullopt;

  Decimal number;
  const auto take_digits = [&](std::int64_t places_per_digit) {
    for (; has_digit_at(text, 0); text.remove_prefix(1)) {
      number.places += places_per_digit;
      if (number.mantissa < kFullMantissa)
        number.mantissa = number.mantissa * 10 + static_cast<unsigned>(text[0] - '0');
      else
        number.places--;
    }
  };

  take_digits(0);
  if (text.starts_with('.') && has_digit_at(text, 1)) {
    text.remove_prefix(1);
    take_digits(1);
  }
  number.places -= take_decimal_exponent(text);
  return number;
}

DecimalSteps Decimal::steps(std::uint64_t factor, std::uint64_t most) const {
  constexpr unsigned kToleranceDivisor = 1000;
  CONCLAVE_ASSERT(factor < kDecimalFactorLimit);
  DecimalWord scaled = mantissa * factor, scale = 1;
  if (scaled == 0) return {};
  if (places > kDecimalPlacesMax) return {DecimalSteps::Fit::too_fine};

  for (std::int64_t i = places; i < 0 && scaled <= most; i++) scaled *= 10;
  for (std::int64_t i = 0; i < places; i++) scale *= 10;

  const DecimalWord count = (scaled + scale / 2) / scale, change = std::min(scaled % scale, scale - scaled % scale);
  if (count > most) return {DecimalSteps::Fit::too_large};
  if (change > (scaled - 1) / kToleranceDivisor) return {DecimalSteps::Fit::too_fine};
  return {DecimalSteps::Fit::fits, static_cast<std::uint64_t>(count)};
}

double Decimal::divided_by(double divisor) const {
  constexpr std::int64_t kBeyondDouble = 400;
  auto dividend = static_cast<double>(mantissa);
  for (std::int64_t i = 0; i < std::min(places, kBeyondDouble); i++) divisor *= 10;
  for (std::int64_t i = 0; i < std::min(-places, kBeyondDouble); i++) dividend *= 10;
  return dividend / divisor;
}

std::optional<std::uint64_t> decimal_steps(std::string_view text, std::uint64_t factor, std::uint64_t most) {
  const std::optional<Decimal> number = Decimal::take(text);
  if (!number || !text.empty()) return std::nullopt;
  const DecimalSteps steps = number->steps(factor, most);
  return steps.fit == DecimalSteps::Fit::fits ? std::optional(steps.count) : std::nullopt;
}

}  // namespace conclave

// Decimal numbers as people and programs write them, such as `2.5`, `5e-05` and `33.333333333333336`. They are
// converted with integer arithmetic, so a number that fits its unit is exact.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace conclave {

/// A number in whole steps of its resolution. The count is valid only if the number fits.
struct DecimalSteps {
  enum class Fit : std::uint8_t { fits, too_fine, too_large };
  Fit fit = Fit::fits;
  std::uint64_t count = 0;
};

/// The value is `mantissa` / 10^`places`.
struct Decimal {
  __extension__ unsigned __int128 mantissa = 0;  ///< the first 24 significant digits
  std::int64_t places = 0;

  /// Removes a number without a sign from the front of `text`. Returns nothing if the text begins with none.
  static std::optional<Decimal> take(std::string_view& text);

  /// The number times `factor`, rounded to the nearest integer. It is too fine if the rounding changes it by 0.1% or
  /// more, because the result would not be what the user meant. Requires a factor below 10^14.
  DecimalSteps steps(std::uint64_t factor, std::uint64_t most) const;
  double divided_by(double divisor) const;
};

/// Applies Decimal::steps() to a text that holds only a number. Returns nothing if it is no number or does not fit.
std::optional<std::uint64_t> decimal_steps(std::string_view text, std::uint64_t factor, std::uint64_t most);

}  // namespace conclave

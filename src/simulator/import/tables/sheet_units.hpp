// Converts a table's numbers to the notation of core/units.hpp, without exponents and rounded to their resolution.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace conclave {

/// An `amount` has any unit or none, such as a currency.
enum class QuantityKind { number, integer, duration, size, bandwidth, speed, probability, amount, text, other };

/// The kind of an option, given the name of its type (ParamTable::Param::type).
QuantityKind quantity_kind(std::string_view type);

/// The standard spelling of a unit of this kind: `min` for `MIN` and `minutes`. Returns nothing for an unknown unit,
/// and for one that confuses bits with bytes (`Mb` as a size, `MB/s` as a bandwidth).
std::optional<std::string> standard_unit(QuantityKind kind, std::string_view written);
bool is_any_unit(const std::string& text);

/// An exact non-negative number: `digits` times ten to the power of `exponent`.
class DecimalNumber {
 public:
  DecimalNumber(std::string digits, long exponent);

  bool is_zero() const { return digits_.empty(); }
  /// Positional notation without redundant zeros.
  std::string text() const;
  /// The text with `unit`, rounded to the resolution of the kind (1 ns, 1 B, six decimals) if it is finer. Returns
  /// nothing if the value is too large. `unit` must be a standard unit, or empty for a plain number.
  std::optional<std::string> rounded_text(QuantityKind kind, const std::string& unit) const;

 private:
  std::string digits_;  ///< the digits, without leading or trailing zeros
  long exponent_;
};

}  // namespace conclave

// Amounts of money, in the currency of the user's prices. A price per million tokens has six decimals, so the cost of
// any number of tokens is a whole number of 10^-12 units.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "core/params.hpp"

namespace conclave {

struct Money {
  static constexpr std::uint64_t kUnit = 1'000'000'000'000;
  static constexpr std::uint64_t kUnitsMax = 10'000'000;  ///< The largest budget.
  static constexpr Money unlimited() { return {~std::uint64_t{0}}; }

  std::uint64_t picos = 0;

  double value() const { return static_cast<double>(picos) / static_cast<double>(kUnit); }
  auto operator<=>(const Money&) const = default;
  /// Saturates at unlimited().
  Money operator+(Money other) const { return {picos + std::min(other.picos, ~picos)}; }
  /// Saturates at zero.
  Money operator-(Money other) const { return {picos - std::min(other.picos, picos)}; }
  Money& operator+=(Money other) { return *this = *this + other; }
  Money& operator-=(Money other) { return *this = *this - other; }
};

/// Formats the amount exactly, without trailing zeros, as in `0.0125`.
std::string text(Money amount);

template <>
struct ParamType<Money> {
  static std::string name() { return "amount of money"; }
  static std::string schema() { return R"({"type":"number","minimum":0})"; }
  static std::optional<Money> read(const Value& value, Diagnostics& diagnostics);
  static Value write(Money amount) { return Value::scalar(text(amount)); }
};

}  // namespace conclave

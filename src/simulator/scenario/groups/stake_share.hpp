// A share of a group's stake as an exact fraction, so that a comparison with a third has no rounding error.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/params.hpp"

namespace conclave {

struct StakeShare {
  std::uint64_t numerator = 0;
  std::uint64_t denominator = 1;
  std::string text;

  /// Parses a share from 0 to 1, such as `1/3` or `33.4%`.
  static std::optional<StakeShare> of(std::string_view text);
  /// The order of `weight / total` and this share.
  std::strong_ordering compare(std::uint64_t weight, std::uint64_t total) const;
};

template <>
struct ParamType<StakeShare> {
  static std::string name() { return "share"; }
  static std::string schema() { return ParamType<Probability>::schema(); }
  static std::optional<StakeShare> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const StakeShare& share) { return Value::scalar(share.text); }
};

}  // namespace conclave

// A price for time, as an option: `0.4/h`, `2/min` or `1/s`. It has no currency.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/params.hpp"

namespace conclave {

struct PriceRate {
  std::uint64_t millionths_per_hour = 0;

  bool operator==(const PriceRate&) const = default;
  double for_seconds(double time_s) const { return static_cast<double>(millionths_per_hour) * time_s / 3.6e9; }
};

template <>
struct ParamType<PriceRate> {
  static std::string name() { return "price per time"; }
  static std::string schema();
  static std::optional<PriceRate> read(const Value& value, Diagnostics& diagnostics);
  static Value write(PriceRate price);
};

}  // namespace conclave

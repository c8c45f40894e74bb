// The option type for the rate error of a clock.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/params.hpp"

namespace conclave {

/// A deviation from the true rate, written as `200ppm` or `2%`.
struct Drift {
  std::uint64_t ppm = 0;
  /// The drift must not exceed 100%.
  Probability share() const { return Probability::of(static_cast<double>(ppm) / 1e6); }
  auto operator<=>(const Drift&) const = default;
};
template <>
struct ParamType<Drift> {
  static std::string name() { return "drift"; }
  static std::string schema() { return R"({"type":"string","pattern":"^([0-9]+ppm|[0-9]+(\\.[0-9]+)?%)$"})"; }
  static std::optional<Drift> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const Drift& drift);
};

}  // namespace conclave

// The notation for a set of numbers: `12`, a bound such as `<=3s`, or a range such as `1ms..2ms` and `10..`.
#pragma once

#include <algorithm>
#include <cmath>
#include <optional>
#include <string_view>

namespace conclave {

/// Reads a text without spaces. `Range` has the members `low`, `high` and `kind`, and holds all numbers by default.
/// `exact` returns the range of a single number, or nothing if its argument is not a number.
template <class Range, class Exact>
std::optional<Range> read_number_range(std::string_view text, const Exact& exact) {
  constexpr Range kAll;
  if (text.starts_with('<') || text.starts_with('>')) {
    const bool inclusive = text.substr(1).starts_with('=');
    const std::optional<Range> bound = exact(text.substr(inclusive ? 2 : 1));
    if (!bound) return std::nullopt;
    const double open_end = text.front() == '<' ? kAll.low : kAll.high;
    const double end = inclusive ? bound->low : std::nextafter(bound->low, open_end);
    return Range{std::min(end, open_end), std::max(end, open_end), bound->kind};
  }

  const std::size_t dots = text.find("..");
  if (dots == text.npos || text == "..") return exact(text);
  const auto end = [&](std::string_view side) { return side.empty() ? std::optional(Range()) : exact(side); };
  const std::optional<Range> low = end(text.substr(0, dots)), high = end(text.substr(dots + 2));
  if (!low || !high) return std::nullopt;

  const bool low_needs_unit = std::isfinite(low->low) && low->low != 0, has_high = std::isfinite(high->high);
  if (low_needs_unit && has_high && low->kind != high->kind) return std::nullopt;
  return Range{low->low, high->high, has_high ? high->kind : low->kind};
}

}  // namespace conclave

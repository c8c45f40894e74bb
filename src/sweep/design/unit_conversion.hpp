// Conversion between the units of metrics, parameters and axes.
#pragma once

#include <optional>
#include <string>

#include "core/options/quantity.hpp"

namespace conclave {

/// True for a unit such as `ms` or `tasks/min`, and false for `1`, `%` or a word such as `messages`.
bool has_dimension(const std::string& unit);
/// Spells a rate as scenarios do: `Mbit/s` becomes `Mbps`, `ops/sec` becomes `ops/s`, and `TPS` becomes `tx/s`. Any
/// other unit is unchanged.
std::string standard_rate_unit(const std::string& unit);
/// The size of the second unit in the first; nothing if they measure different things.
std::optional<double> unit_factor(const std::string& written_from, const std::string& written_to);
/// The unit of Quantity::number().
std::string base_unit(Quantity::Kind kind);

}  // namespace conclave

// Conversion between the units of metrics, parameters and axes.
//
// A metric's `unit` can also be `msec`, `kbit` or `kops/s`, and `MBps` or `Mibps` for a value in `B/s`. These are
// errors: `ms` for a size or a count, `kb`, which may mean bits or bytes, `messages/s` or `kmsg` for a count, and
// `req/ms` for a rate, which is per `s`, `min` or `h`. Any other word is only a label, also in `votes/s`.
#pragma once

#include <optional>
#include <string>

#include "core/options/quantity.hpp"

namespace conclave {

/// True for a unit such as `ms` or `tasks/min`, and false for `1`, `%` or a word such as `messages`.
bool has_dimension(const std::string& unit);
/// True for any known spelling of a size, a time or a bandwidth, such as `kbit`, `msec` or `MBps`.
bool is_physical_unit(const std::string& unit);
/// Returns 1 for `req` and 1000 for `kops`. Returns nothing for an unknown word, which could stand for any factor.
std::optional<double> counting_factor(const std::string& word);
/// Spells a rate as scenarios do: `Mbit/s` becomes `Mbps`, `ops/sec` becomes `ops/s`, and `TPS` becomes `tx/s`. Any
/// other unit is unchanged.
std::string standard_rate_unit(const std::string& unit);
/// The size of the second unit in the first; nothing if they measure different things.
std::optional<double> unit_factor(const std::string& written_from, const std::string& written_to);
/// The unit of Quantity::number().
std::string base_unit(Quantity::Kind kind);

}  // namespace conclave

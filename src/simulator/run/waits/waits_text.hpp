// Puts an object of waits_json.hpp into words. They say where the time went, and never what a change would save.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace conclave {

/// Returns the lines of the summary's row. The first has the mean. A second has the slowest units, if they take at
/// least twice as long as the middle ones. Requires an object with units.
std::vector<std::string> waits_lines(const nlohmann::ordered_json& waits);
/// Names only the largest part of the mean. Requires that waits_lines() has a line.
std::string brief_waits_line(const nlohmann::ordered_json& waits);

/// Returns the rest of a clause about the units of `mean_ns`: "took 105 ms, of which 100 ms waited for `…`". Requires
/// an object with units.
std::string waits_clause(const nlohmann::ordered_json& waits);

}  // namespace conclave

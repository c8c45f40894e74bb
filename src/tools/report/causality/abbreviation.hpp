// Shortens the JSON of large messages and records, so that a report's memory does not depend on their size.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace conclave {

/// Appends the JSON object to `out`. If it is longer than `limit` bytes, its large values are replaced by strings that
/// state their size, and members that still do not fit are left out. The result exceeds the limit by a few members at
/// most, and is valid JSON if the object is.
void append_abbreviated(std::string_view object, std::size_t limit, std::string& out);

}  // namespace conclave

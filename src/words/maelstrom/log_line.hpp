// Reads `program_log` events, for code that does not need the JSON types of events.hpp.
#pragma once

#include <string>

#include "core/record.hpp"

namespace conclave {

/// Null for a record of another kind. Borrows from the record.
const std::string* program_log_line(const Record& record);

}  // namespace conclave

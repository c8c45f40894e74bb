// Reads `program_log` events, for code that does not need the JSON types of events.hpp.
#pragma once

#include <string>

#include "core/record.hpp"

namespace conclave {

/// Returns the line, which it borrows from the record, or null for a record of another kind.
const std::string* program_log_line(const Record& record);

}  // namespace conclave

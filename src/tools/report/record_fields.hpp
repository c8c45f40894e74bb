// The fields of a kind of message or event, as the trace writes them.
#pragma once

#include <string>

#include "core/record.hpp"

namespace conclave {

/// One line for each field, with its type and any unit or enumeration. A nested field has a path: `tasks[].reserve`.
std::string record_fields_text(const RecordType& type);

}  // namespace conclave

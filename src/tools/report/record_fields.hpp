// The fields of a kind of message or event, as the trace writes them.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "core/record.hpp"

namespace conclave {

/// One line for each field, with its type and any unit or enumeration. A nested field has a path: `tasks[].reserve`.
std::string record_fields_text(const RecordType& type);

/// How to show each field, by its path: `agent`, `duration`, `time`, `money`, `picos`, `millionths`, `thousandths`, the
/// names of an enumeration, or null for the value as it is.
nlohmann::ordered_json record_field_formats(const RecordType& type);

}  // namespace conclave

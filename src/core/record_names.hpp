// Tells a user's kind of record from a built-in kind of the same name. core/record_tags.hpp has the rule for their
// tags.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/record.hpp"

namespace conclave {

/// Returns null if no built-in kind has this name.
const RecordType* find_built_in_record_type(std::string_view name);

/// Returns the name for which find_record_type() gives this kind.
std::string selecting_name(const RecordType& type);

/// The built-in kinds whose names a user's kinds have taken, in the order of their names.
std::vector<const RecordType*> shadowed_record_types();

}  // namespace conclave

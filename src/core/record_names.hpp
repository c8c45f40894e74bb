// Tells a user's kind of record from a built-in kind of the same name. codec::tag_of_kind() has the rule for their
// tags.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/record.hpp"

namespace conclave {

/// Returns the tag for a user's kind that is declared at run time.
std::uint32_t user_record_tag(std::string_view name);

/// Returns null if no built-in kind has this name.
const RecordType* find_built_in_record_type(std::string_view name);

/// Returns the name for which find_record_type() gives this kind.
std::string selecting_name(const RecordType& type);

/// The built-in kinds whose names a user's kinds have taken, in the order of their names.
std::vector<const RecordType*> shadowed_record_types();

}  // namespace conclave

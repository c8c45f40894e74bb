// An entry of `checks` changes only the options that it names of the promised check with its name.
// Both lists hold entries as the user writes them: a name, or a map from one name to its options.
#pragma once

#include <string>

#include "core/value.hpp"

namespace conclave {

const std::string& name_of_check_entry(const Value& entry);
/// True if both name the same checker, and the same `group` or none.
bool is_same_check(const Value& one, const Value& other);

/// Gives each listed entry the other options of its promised one. That entry moves to the end of `promised`, where it
/// only records the promise. An entry without `group` changes the promised entries of all groups. Idempotent.
void merge_check_entries(Value& listed, Value& promised);

}  // namespace conclave

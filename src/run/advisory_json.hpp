// Kinds and values of verdicts, warnings and notes, as the results hold them.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "core/advisory.hpp"

namespace conclave {

/// An object, in the order of the values.
nlohmann::ordered_json named_values_json(const NamedValues& values);

/// A list of `{level, kind, text, values}`: the warnings, then the notes.
nlohmann::ordered_json advisories_json(const std::vector<Advisory>& warnings, const std::vector<Advisory>& notes);

}  // namespace conclave

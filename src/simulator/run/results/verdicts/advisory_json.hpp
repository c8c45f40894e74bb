// Kinds and values of verdicts, warnings and notes, as the results hold them.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "core/advisory.hpp"
#include "simulator/run/results/verdicts/run_verdict.hpp"

namespace conclave {

/// An object, in the order of the values.
nlohmann::ordered_json named_values_json(const NamedValues& values);

/// A list of `{level, kind, text, values}`: the warnings, then the notes.
nlohmann::ordered_json advisories_json(const std::vector<Advisory>& warnings, const std::vector<Advisory>& notes);

/// The advisories of a stored run. `list` is the text of advisories_json(). Earlier releases stored none, so a text
/// that is not in it gets the kind `other`.
std::vector<RunAdvisory> stored_advisories(const std::vector<std::string>& warnings,
                                           const std::vector<std::string>& notes, std::string_view list);

}  // namespace conclave

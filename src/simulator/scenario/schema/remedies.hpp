// Remedies for mistakes whose cause lies outside the value that a part of the loader has rejected.
#pragma once

#include <functional>
#include <string_view>

#include "core/diagnostics.hpp"
#include "core/params.hpp"

namespace conclave {

struct Scenario;

/// Loads an edited copy of the document, and reports its errors.
using TrialLoad = std::function<void(const Value& edited, Diagnostics& errors)>;

/// Returns the errors with the hints that `hint_of` gives them.
Diagnostics with_hints(const Diagnostics& found, const std::function<std::string(const Diagnostic&)>& hint_of);

/// Returns the errors with hints that name the typing mistake behind a key, or replacements that `load` has accepted.
Diagnostics with_key_remedies(const Diagnostics& found, const Value& document, const ParamTable& top_level,
                              const TrialLoad& load);

/// Returns the errors with hints that name typographic characters and missing spaces in their lines of `source`.
Diagnostics with_typing_remedies(const Diagnostics& found, std::string_view source);

/// Converts the times that are given for tasks into work. `scenario` is what the loader has made of the document.
Diagnostics with_task_time_remedies(const Diagnostics& found, const Value& document, const Scenario& scenario);

}  // namespace conclave

// Generates smaller variants of a scenario: fewer faults, fewer faulty agents and fewer requests.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "core/roster.hpp"
#include "core/value.hpp"

namespace conclave {

/// The first of these documents that still shows it.
using FirstThatShows = std::function<std::optional<std::size_t>(const std::vector<Value>&)>;

/// Ends with a document of which no fault, no outage, and no agent of a fault can be left out.
Value shrink_document(Value document, const Roster& roster, const FirstThatShows& first_that_shows);

}  // namespace conclave

// Minimises a scenario: fewer faults, fewer faulty agents and fewer requests.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "core/roster.hpp"
#include "core/value.hpp"

namespace conclave {

/// Returns the position of the first of these documents that still fails in the same way.
using FirstThatShows = std::function<std::optional<std::size_t>(const std::vector<Value>&)>;

/// Ends with a document from which no fault, no outage, no agent of a fault and no request can be removed. The number
/// of requests is found by bisection. Up to `width` documents are tried at once.
Value shrink_document(Value document, const Roster& roster, std::size_t width, const FirstThatShows& first_that_shows);

}  // namespace conclave

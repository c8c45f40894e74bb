// Minimises a scenario: fewer faults, a shorter run, fewer requests and fewer faulty agents.
//
// It also removes outages, shortens the run of a large scenario, and makes the remaining faults exact. The failure
// keeps its subject, such as its request, unless another one needs fewer faults. A smaller candidate without a result
// is not taken as a failure.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "core/roster.hpp"
#include "core/value.hpp"

namespace conclave {

/// A fault with at most this many agents is tried without each one. Only a scenario with more agents is shortened.
inline constexpr std::size_t kFewAgents = 16;

/// Returns the position of the first of these documents that still fails in the same way.
using FirstThatShows = std::function<std::optional<std::size_t>(const std::vector<Value>&)>;

/// Returns a document from which no fault and no outage can be removed. Up to `width` documents are tried at once.
Value remove_needless_faults(Value document, const Roster& roster, std::size_t width,
                             const FirstThatShows& first_that_shows);

/// Like remove_needless_faults(), but no request can be removed either, nor an agent of a fault that has at most
/// kFewAgents. The number of requests is found by bisection.
Value shrink_document(Value document, const Roster& roster, std::size_t width, const FirstThatShows& first_that_shows);

}  // namespace conclave

// What a check requires, for the reader of its failure.
#pragma once

#include <cstddef>
#include <string>

#include "core/value.hpp"

namespace conclave {

/// The property of the check at this position of a resolved scenario, with its options: "requests of honest clients
/// complete within a bound (`within: 2s`)". Empty if there is no such check, or its checker is not known.
std::string requirement_text(const Value& resolved, std::size_t position);

}  // namespace conclave

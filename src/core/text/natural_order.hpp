// The order of hosts and of a graph's nodes.
#pragma once

#include <string>

namespace conclave {

/// True if `a` comes before `b` when runs of digits count as numbers.
bool natural_before(const std::string& a, const std::string& b);

}  // namespace conclave

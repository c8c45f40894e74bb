// `derive`: parameters that are computed from the other parameters of a point.
#pragma once

#include "core/diagnostics.hpp"
#include "core/value.hpp"
#include "sweep/design/blocks.hpp"

namespace conclave {

/// Adds a parameter to each point for each entry `path: expression` of `written`, in order. An expression can use the
/// parameters of the points, the entries of `fixed` (the sweep's `set`) and earlier derived parameters. A point is left
/// unchanged if it sets the path itself or lacks an operand. Errors are reported.
void derive_parameters(PointSet& set, const Value& written, const Value& fixed, Diagnostics& diagnostics);

}  // namespace conclave

// `derive`: parameters that are computed from the other parameters of a point.
#pragma once

#include "core/diagnostics.hpp"
#include "core/value.hpp"
#include "tools/sweep/design/blocks.hpp"
#include "tools/sweep/design/expression.hpp"

namespace conclave {

/// The values that an expression can name. As in a run, a parameter overrides a design, and a design overrides `set`.
struct SweepOperands {
  const std::vector<std::string>& parameters;
  const std::vector<Variant>& variants;
  const std::vector<std::string>& fixed;  ///< Each entry of `set` has the form `path=value`.

  /// Throws ExpressionError.
  Expression parse(const std::string& text) const;
  Expression::Lookup at(const Point& point) const;
};

/// Adds a parameter to each point for each entry `path: expression` of `written`, in order. An expression can use the
/// SweepOperands, in which `fixed` is the sweep's `set`, and also the earlier derived parameters. A point is left
/// unchanged if it sets the path itself or lacks an operand. Errors are reported.
void derive_parameters(PointSet& set, const Value& written, const Value& fixed, Diagnostics& diagnostics);

}  // namespace conclave

// Evaluates the formula of a reference, at the points of a sweep and between them.
//
// The result must be of the metric's kind. A point that lacks an operand has no value, nor has a design that a map of
// formulas omits. Between the points, integers take real values. A figure says so if its curve uses an interpolated
// parameter. If a figure's `x` is a metric with a reference of the same name, that gives the x values.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/sweep/design/expression.hpp"
#include "tools/sweep/storage/plan.hpp"

namespace conclave {

/// The name of the point's design; empty if the sweep has no designs.
std::string design_of_point(const Point& point, const std::vector<std::string>& paths);

/// Returns nothing if the formula's result and the unit measure different things.
std::optional<double> measure_in_unit(const Expression::Measure& measure, const std::string& unit);

/// A formula along one numeric parameter, through points that agree in the independent other parameters.
struct FormulaCurve {
  std::string parameter;
  std::vector<std::size_t> points;  ///< They are ordered by the parameter.
  std::vector<double> places;       ///< The parameter's value at each point, as Quantity::number() gives it.
  /// Ascending places, also those of the points, with the formula's values. A value is not finite if it is undefined.
  std::vector<std::pair<double, double>> samples{};
  /// The formula also depends on a zipped or derived parameter, which the samples interpolate linearly.
  bool is_approximate = false;
};

/// Returns no curves if the reference has no stored formulas, or if the sweep is sampled or has too many points.
std::vector<FormulaCurve> formula_curves(const SweepPlan& plan, const MetricReference& reference);

}  // namespace conclave

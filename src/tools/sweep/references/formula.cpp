#include "tools/sweep/references/formula.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "tools/sweep/design/derived.hpp"
#include "tools/sweep/design/unit_conversion.hpp"
#include "tools/sweep/statistics/point_groups.hpp"

namespace conclave {

namespace {

/// A curve has this many steps between two points, or fewer if all curves of a parameter would exceed the total.
constexpr std::size_t kCurveStepsMax = 24, kCurveStepsTotalMax = 10'000;

std::optional<Quantity> quantity_at(const Point& point, const std::string& path) {
  const std::string* value = point.find(path);
  return value ? parse_quantity(*value) : std::nullopt;
}

/// The text of the value at the fraction `share` of the way between two quantities. An integer becomes a real number.
std::string quantity_between(Quantity from, Quantity to, double share) {
  const double value = from.number() + share * (to.number() - from.number());
  const Quantity::Kind kind = std::max(from.kind, to.kind);
  if (kind <= Quantity::Kind::number) return fmt::format("{:.6f}", value);
  return text(Quantity{kind, static_cast<std::uint64_t>(std::round(value / Quantity{kind, 1}.number()))});
}

/// Interpolates the numeric parameters, or `only` that one unless it is empty.
Point point_between(Point from, const Point& to, double share, const std::string& only) {
  for (auto& [path, value] : from.parameters) {
    const std::optional<Quantity> start = parse_quantity(value), end = quantity_at(to, path);
    if (start && end && start != end && (only.empty() || path == only)) value = quantity_between(*start, *end, share);
  }
  return from;
}

class CurveSampler {
 public:
  CurveSampler(const SweepPlan& plan, const MetricReference& reference)
      : plan_(plan),
        reference_(reference),
        operands_{plan.paths, plan.variants, plan.fixed},
        steps_(std::min(kCurveStepsMax, kCurveStepsTotalMax / plan.points.size())) {
    for (const auto& [design, formula] : reference.formulas) expressions_.emplace(design, operands_.parse(formula));
  }

  std::vector<FormulaCurve> curves() const {
    std::vector<FormulaCurve> all;
    if (steps_ < 2) return all;

    const std::vector<std::size_t> points = all_points(plan_.points.size());
    for (const std::string& path : plan_.paths)
      for (const PointSelection::Group& group : PointSelection{plan_.points, plan_.paths, points}.groups({path})) {
        FormulaCurve curve = through(group.points, path);
        for (std::size_t i = 0; i + 1 < curve.points.size(); i++) sample_piece(curve, i);
        if (!curve.samples.empty()) all.push_back(std::move(curve));
      }
    return all;
  }

 private:
  FormulaCurve through(const std::vector<std::size_t>& points, const std::string& path) const {
    std::multimap<double, std::size_t> ordered;
    for (const std::size_t point : points)
      if (const std::optional<Quantity> place = quantity_at(plan_.points[point], path))
        ordered.emplace(place->number(), point);

    FormulaCurve curve{path, {}, {}};
    for (const auto& [place, point] : ordered) {
      curve.points.push_back(point);
      curve.places.push_back(place);
    }
    return curve;
  }

  /// The steps grow geometrically where they can, so that they also suit a logarithmic axis.
  void sample_piece(FormulaCurve& curve, std::size_t piece) const {
    const Point &from = plan_.points[curve.points[piece]], &to = plan_.points[curve.points[piece + 1]];
    const double low = curve.places[piece], high = curve.places[piece + 1];
    const std::optional<double> first = reference_.at(from);
    if (low == high || !first || !reference_.at(to)) return;

    curve.samples.emplace_back(low, *first);
    for (std::size_t step = 1; step < steps_; step++) {
      const double fraction = static_cast<double>(step) / static_cast<double>(steps_);
      const double place = low > 0 ? low * std::pow(high / low, fraction) : high * fraction * fraction;
      const double share = (place - low) / (high - low);
      const double value = value_at(point_between(from, to, share, {}));
      curve.samples.emplace_back(place, value);

      if (step == steps_ / 2 && value != value_at(point_between(from, to, share, curve.parameter)))
        curve.is_approximate = true;
    }
  }

  double value_at(const Point& point) const try {
    const auto expression = expressions_.find(expressions_.contains("") ? "" : design_of_point(point, plan_.paths));
    const auto measure =
        expression == expressions_.end() ? std::nullopt : expression->second.measure(operands_.at(point));
    return measure ? measure_in_unit(*measure, reference_.unit).value_or(HUGE_VAL) : HUGE_VAL;
  } catch (const ExpressionError&) {
    return HUGE_VAL;  // The two points can give a parameter different units.
  }

  const SweepPlan& plan_;
  const MetricReference& reference_;
  const SweepOperands operands_;
  const std::size_t steps_;
  std::map<std::string, Expression> expressions_;  ///< The keys are those of MetricReference::formulas.
};

}  // namespace

std::string design_of_point(const Point& point, const std::vector<std::string>& paths) {
  const std::string* value = point.find(design_parameter(paths));
  return value ? shown_value(*value) : "";
}

std::optional<double> measure_in_unit(const Expression::Measure& measure, const std::string& unit) {
  if (measure.unit == unit || (measure.unit == "1" && measure.value == 0)) return measure.value;

  const bool is_convertible = measure.unit == "1" || has_dimension(measure.unit);
  const std::optional<double> factor = is_convertible ? unit_factor(measure.unit, unit) : std::nullopt;
  return factor ? std::optional(measure.value / *factor) : std::nullopt;
}

std::vector<FormulaCurve> formula_curves(const SweepPlan& plan, const MetricReference& reference) try {
  if (reference.formulas.empty() || !plan.sampled.empty() || plan.points.empty()) return {};
  return CurveSampler(plan, reference).curves();
} catch (const ExpressionError&) {
  return {};  // A merge can add parameters that make a name ambiguous. The figure says that it lacks the curve.
}

}  // namespace conclave

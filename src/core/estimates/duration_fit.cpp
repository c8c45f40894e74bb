#include "core/estimates/duration_fit.hpp"

#include <algorithm>
#include <cmath>

#include "core/distribution.hpp"

namespace conclave {
namespace {

using FitPoints = std::vector<DurationFit::Point>;

/// This pivot is so far above all token counts that the spread is constant.
constexpr double kPivotOfCalls = 1e18;

double spread_at(double tokens, double pivot) {
  return std::sqrt(pivot * pivot + tokens * tokens);
}

double varying_ns(const DurationFit::Point& point) {
  return static_cast<double>((point.duration - point.fixed).count());
}

/// A line that is fitted by least squares, with the weights that follow from the pivot.
struct FittedLine {
  double intercept = 0;
  double slope = 0;
  double intercept_error = 0;  ///< the standard error of the intercept, like that of the slope below
  double slope_error = 0;

  /// Requires three points, and two lengths.
  FittedLine(const FitPoints& points, double pivot) {
    const auto weight_of = [pivot](double tokens) { return 1 / (pivot * pivot + tokens * tokens); };
    double weights = 0, mean_tokens = 0, mean_time = 0;
    for (const DurationFit::Point& point : points) {
      const double weight = weight_of(point.output_tokens);
      weights += weight;
      mean_tokens += weight * point.output_tokens;
      mean_time += weight * varying_ns(point);
    }
    mean_tokens /= weights;
    mean_time /= weights;

    double squares = 0, products = 0, residuals = 0;
    for (const DurationFit::Point& point : points) {
      const double apart = point.output_tokens - mean_tokens;
      squares += weight_of(point.output_tokens) * apart * apart;
      products += weight_of(point.output_tokens) * apart * (varying_ns(point) - mean_time);
    }
    slope = std::max(0.0, products / squares);
    intercept = mean_time - slope * mean_tokens;

    for (const DurationFit::Point& point : points)
      residuals += weight_of(point.output_tokens) * residual(point) * residual(point);
    const double variance = residuals / static_cast<double>(points.size() - 2);
    slope_error = std::sqrt(variance / squares);
    intercept_error = std::sqrt(variance * (1 / weights + mean_tokens * mean_tokens / squares));
  }

  double residual(const DurationFit::Point& point) const {
    return varying_ns(point) - intercept - slope * point.output_tokens;
  }
};

/// Minus the log-likelihood of the pivot, up to a constant. Laplace's distribution lets no outlier decide it.
double misfit_of(const FitPoints& points, double pivot) {
  const FittedLine line(points, pivot);
  double deviations = 0, log_spreads = 0;
  for (const DurationFit::Point& point : points) {
    const double spread = spread_at(point.output_tokens, pivot);
    deviations += (std::abs(line.residual(point)) + 1) / spread;
    log_spreads += natural_log(spread);
  }
  return static_cast<double>(points.size()) * natural_log(deviations) + log_spreads;
}

/// Requires points in the order of their lengths. A pivot between the extremes must be significant at 1%.
double best_pivot(const FitPoints& points) {
  constexpr std::size_t kComparedMax = 4096;
  constexpr double kSignificantGain = 3.3;  // half the quantile of chi-squared with one degree of freedom
  FitPoints some;
  const std::size_t count = std::min(points.size(), kComparedMax);
  for (std::size_t i = 0; i < count; i++) some.push_back(points[i * (points.size() - 1) / (count - 1)]);

  const double of_tokens = misfit_of(some, 0), of_calls = misfit_of(some, kPivotOfCalls);
  double best = of_tokens <= of_calls ? 0 : kPivotOfCalls;
  double least = std::min(of_tokens, of_calls) - kSignificantGain;
  for (std::uint64_t pivot = 1; pivot <= std::uint64_t{4} * points.back().output_tokens; pivot += (pivot + 1) / 2) {
    const double misfit = misfit_of(some, static_cast<double>(pivot));
    if (misfit >= least) continue;
    least = misfit;
    best = static_cast<double>(pivot);
  }
  return best;
}

}  // namespace

std::optional<DurationFit> DurationFit::of(std::vector<Point> points) {
  std::ranges::stable_sort(points, {}, &Point::output_tokens);
  if (points.size() < 3 || points.front().output_tokens == points.back().output_tokens) return std::nullopt;

  DurationFit fit;
  fit.pivot_ = best_pivot(points);
  const FittedLine line(points, fit.pivot_);

  double time_ns = 0, tokens = 0;
  for (const Point& point : points) {
    time_ns += varying_ns(point);
    tokens += point.output_tokens;
  }
  constexpr double kSlopeErrorMax = 0.25, kSignificantErrors = 3;
  if (line.slope_error > kSlopeErrorMax * time_ns / tokens) return std::nullopt;
  if (fit.pivot_ == 0 && std::abs(line.intercept) <= kSignificantErrors * line.intercept_error) return std::nullopt;

  fit.intercept_ns_ = line.intercept;
  fit.slope_ns_ = line.slope;
  if (fit.pivot_ > 0 && fit.pivot_ < kPivotOfCalls) fit.by_length_ = std::move(points);
  return fit;
}

Duration DurationFit::duration(Point sampled, std::uint64_t output_tokens, std::uint64_t word) const {
  if (!by_length_.empty()) {
    constexpr std::size_t kSimilarLeast = 500, kSimilarShare = 5;
    const std::size_t all = by_length_.size(), count = std::min(all, std::max(kSimilarLeast, all / kSimilarShare));
    const auto shorter_than = [this](std::uint64_t tokens) {
      const auto is_shorter = [tokens](const Point& point) { return point.output_tokens < tokens; };
      return static_cast<std::size_t>(std::ranges::partition_point(by_length_, is_shorter) - by_length_.begin());
    };
    const std::size_t shorter = shorter_than(output_tokens), equal = shorter_than(output_tokens + 1) - shorter;
    const std::size_t width = std::max(count, equal), middle = shorter + equal / 2;
    const std::size_t first = std::min(middle - std::min(middle, width / 2), all - width);
    sampled = by_length_[first + draw_below(word, width - 1)];
  }

  const double from = sampled.output_tokens, to = static_cast<double>(output_tokens);
  const double residual = varying_ns(sampled) - intercept_ns_ - slope_ns_ * from;
  const double ns = static_cast<double>(sampled.duration.count()) + slope_ns_ * (to - from) +
                    residual * (spread_at(to, pivot_) / spread_at(from, pivot_) - 1);
  return Duration(static_cast<std::int64_t>(std::clamp(ns + 0.5, 0.0, static_cast<double>(kLongestDuration.count()))));
}

}  // namespace conclave

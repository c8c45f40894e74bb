// A rate that changes over time. Arrivals are generated at the nominal rate, and their times are then mapped through
// the inverse of the integrated rate. For Poisson arrivals this gives an exact non-homogeneous Poisson process.
#pragma once

#include <optional>
#include <vector>

#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// All times are nanoseconds since the start of the workload. The *nominal time* of an instant is the time in which the
/// factor 1 gives as many requests as the profile gives until that instant. The steps repeat.
class RateProfile {
 public:
  /// Builds the profile. Without steps the factor is always 1. Otherwise some step must have a factor above 0.
  explicit RateProfile(const std::optional<std::vector<RateStep>>& steps);

  /// Returns the profile that repeats the part before `end`, which must be positive. It may lack any positive factor,
  /// and then has no time_of().
  RateProfile until(double end) const;

  double nominal_at(double time) const;
  /// The inverse of nominal_at(). An arrival is never placed inside a pause.
  double time_of(double nominal) const;
  /// The most nominal time in a window of this length that begins or ends at the boundary of a step.
  double most_nominal_within(double window) const;
  double peak_factor() const { return peak_; }

 private:
  struct Step {
    double begin, length;
    double factor, slope;  ///< the factor at `begin`, and its change per nanosecond
    double nominal_begin;
  };

  std::vector<Step> steps_;
  double period_ = 0, nominal_period_ = 0, peak_ = 1;
};

}  // namespace conclave

// The duration of a model call as a function of its output tokens, fitted to a recording.
//
//   duration = intercept + slope n + spread(n) z        spread(n) = sqrt(pivot^2 + n^2)
//
// n is the number of output tokens. The pivot says whether the noise belongs to each token (0), to the call (infinite),
// or to both. z has no assumed distribution: it is the standardised residual of a recorded call, so the tail is the
// recorded one.
//
// The intercept and the slope come from weighted least squares, with a slope of at least 0, and are extrapolated beyond
// the longest reply. Without a fit and without a recorded time of the first token, that time is the option
// `first_token`, at most the duration, or else 0.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/time.hpp"

namespace conclave {

class DurationFit {
 public:
  struct Point {
    std::uint32_t output_tokens;  ///< a point has at least one output token
    Duration fixed;               ///< the part of the duration that is known not to depend on the output
    Duration duration;
  };

  /// Fits a line. Returns nothing if the points do not determine the slope, or if their times per token fit as well.
  static std::optional<DurationFit> of(std::vector<Point> points);

  /// The intercept and the slope describe the time after `fixed`.
  double intercept_ns() const { return intercept_ns_; }
  double slope_ns() const { return slope_ns_; }
  /// Returns the duration of a call that has the standardised residual of `sampled`. If the noise has both parts, its
  /// shape depends on the length, so the random word replaces `sampled` with a point of a similar length.
  Duration duration(Point sampled, std::uint64_t output_tokens, std::uint64_t word) const;

 private:
  double intercept_ns_ = 0;
  double slope_ns_ = 0;
  double pivot_ = 0;
  /// The points in the order of their output tokens. They are kept only if the noise has both parts.
  std::vector<Point> by_length_;
};

}  // namespace conclave

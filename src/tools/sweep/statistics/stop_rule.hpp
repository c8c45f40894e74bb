// When the mean or the pooled percentile of a metric is known well enough (Law, Kelton, "Simulation Modeling and
// Analysis", sequential procedures).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/sweep/design/design.hpp"
#include "tools/sweep/statistics/pooled_percentile.hpp"

namespace conclave {

struct MeanEstimate {
  double mean = 0;
  double half_width = 0;  ///< of the confidence interval
};

/// Requires at least two values, and 0 < confidence < 1.
MeanEstimate estimate_mean(const std::vector<double>& values, double confidence);

/// How well the values of a point determine its mean, or its percentile if they can be pooled.
struct Precision {
  std::size_t values = 0;
  std::optional<MeanEstimate> estimate;  ///< of two or more values
  bool all_equal = false;
  bool reached = false;  ///< the rule's `rel_ci`
  bool is_pooled = false;
  std::string absence{};  ///< See PointEstimate.

  /// Half the interval as a share of the mean; nothing if there is no estimate, or only the mean is 0.
  std::optional<double> relative() const;
};

/// Equal values have an interval of zero, although a rare event may not have happened yet. They reach the precision
/// only if they show, at the rule's confidence, that a share of at most `rel_ci` of all runs gives another value. At 5%
/// and 95% that takes 59 values.
Precision precision_of(const StopRule& rule, const std::vector<RunValue>& runs);

/// A rule that stops at the first narrow interval selects samples whose variance is small by chance, and its 95%
/// intervals hold the mean in only 90% of the points. So the interval must also be narrow without the last values.
inline constexpr std::size_t kConfirmingValues = 10;

/// Whether a point whose repetitions gave this (nothing where a run had no result) needs no more of them.
bool is_settled(const StopRule& rule, const std::vector<std::optional<RunValue>>& repetitions);

/// How many repetitions of a point the rule asks for, the first `least` of them in any case; nothing if that is more
/// than these.
std::optional<std::uint32_t> repetitions_needed(const StopRule& rule, std::uint32_t least,
                                                const std::vector<std::optional<RunValue>>& repetitions);

/// A rule as one writes it, or an empty text for none; and back.
std::string text_of(const std::optional<StopRule>& rule);
std::optional<StopRule> stop_rule_of(const std::string& text);

}  // namespace conclave

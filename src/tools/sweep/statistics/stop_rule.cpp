#include "tools/sweep/statistics/stop_rule.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

#include "simulator/scenario/document/yaml.hpp"

namespace conclave {

namespace {

/// Resampling after each run would take quadratic time. So it is done only 16 times while the runs double.
bool is_resampled_at(const StopRule& rule, std::size_t repetitions) {
  constexpr std::size_t kLooksPerDoubling = 16;
  return repetitions % std::max<std::size_t>(std::bit_floor(repetitions) / kLooksPerDoubling, 1) < rule.every;
}

}  // namespace

MeanEstimate estimate_mean(const std::vector<double>& values, double confidence) {
  const auto count = static_cast<double>(values.size());
  double sum = 0, squares = 0;
  for (const double value : values) sum += value;
  const double mean = sum / count;
  for (const double value : values) squares += (value - mean) * (value - mean);
  const double deviation = std::sqrt(squares / (count - 1));
  return {mean, student_quantile(values.size() - 1, confidence) * deviation / std::sqrt(count)};
}

std::optional<double> Precision::relative() const {
  if (all_equal) return 0;
  if (!estimate || estimate->mean == 0) return std::nullopt;
  return estimate->half_width / std::abs(estimate->mean);
}

Precision precision_of(const StopRule& rule, const std::vector<RunValue>& runs) {
  Precision precision{.values = runs.size(), .is_pooled = can_pool(runs)};
  if (runs.size() < 2) return precision;
  const double share = rule.rel_ci.value(), confidence = rule.confidence.value();
  std::vector<double> values(runs.size());
  std::ranges::transform(runs, values.begin(), &RunValue::value);

  MeanEstimate estimate{values[0], 0};
  const bool all_equal = std::ranges::min(values) == std::ranges::max(values);
  if (precision.is_pooled) {
    const PointEstimate pooled = pooled_estimate(runs, confidence);
    precision.absence = pooled.absence;
    if (!pooled.half_width) return precision;
    estimate = {pooled.mean, *pooled.half_width};
  } else if (!all_equal) {
    estimate = estimate_mean(values, confidence);
  }

  precision.all_equal = all_equal;
  precision.estimate = estimate;
  precision.reached = precision.all_equal
                          ? std::pow(std::max(0.0, 1 - share), static_cast<double>(values.size())) <= 1 - confidence
                          : estimate.half_width <= share * std::abs(estimate.mean);
  return precision;
}

bool is_settled(const StopRule& rule, const std::vector<std::optional<RunValue>>& repetitions) {
  if (repetitions.size() >= rule.max) return true;
  std::vector<RunValue> values;
  for (const auto& value : repetitions)
    if (value) values.push_back(*value);
  if (values.empty()) return repetitions.size() > 1;  // nothing to be known: more of it would help nobody
  if (can_pool(values) && !is_resampled_at(rule, repetitions.size())) return false;

  const Precision precision = precision_of(rule, values);
  if (!precision.reached || precision.all_equal) return precision.reached;
  values.resize(values.size() - std::min(values.size(), kConfirmingValues));
  return precision_of(rule, values).reached;
}

std::optional<std::uint32_t> repetitions_needed(const StopRule& rule, std::uint32_t least,
                                                const std::vector<std::optional<RunValue>>& repetitions) {
  for (std::uint32_t count = least; count <= repetitions.size(); count = std::min(rule.max, count + rule.every))
    if (is_settled(rule, {repetitions.begin(), repetitions.begin() + count})) return count;
  return std::nullopt;
}

std::string text_of(const std::optional<StopRule>& rule) {
  return rule ? flow_text(StopRule::params().write(&*rule)) : std::string();
}

std::optional<StopRule> stop_rule_of(const std::string& text) {
  Diagnostics problems;
  const std::optional<Value> written = text.empty() ? std::nullopt : parse_yaml(text, problems);
  if (!written) return std::nullopt;
  StopRule rule;
  StopRule::params().read(*written, &rule, problems);
  return problems.empty() ? std::optional(rule) : std::nullopt;
}

}  // namespace conclave

#include "tools/sweep/statistics/stop_rule.hpp"

#include <algorithm>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>

#include "simulator/run/math_policy.hpp"
#include "simulator/scenario/document/yaml.hpp"

namespace conclave {

MeanEstimate estimate_mean(const std::vector<double>& values, double confidence) {
  const auto count = static_cast<double>(values.size());
  double sum = 0, squares = 0;
  for (const double value : values) sum += value;
  const double mean = sum / count;
  for (const double value : values) squares += (value - mean) * (value - mean);
  const double deviation = std::sqrt(squares / (count - 1));
  const boost::math::students_t_distribution<double, MathPolicy> distribution(count - 1);
  const double t = boost::math::quantile(distribution, 0.5 + confidence / 2);
  return {mean, t * deviation / std::sqrt(count)};
}

std::optional<double> Precision::relative() const {
  if (all_equal) return 0;
  if (!estimate || estimate->mean == 0) return std::nullopt;
  return estimate->half_width / std::abs(estimate->mean);
}

Precision precision_of(const StopRule& rule, const std::vector<double>& values) {
  Precision precision{.values = values.size()};
  if (values.size() < 2) return precision;
  const double share = rule.rel_ci.value(), confidence = rule.confidence.value();
  precision.all_equal = std::all_of(values.begin(), values.end(), [&](double value) { return value == values[0]; });
  const MeanEstimate estimate = precision.all_equal ? MeanEstimate{values[0], 0} : estimate_mean(values, confidence);
  precision.estimate = estimate;
  precision.reached = precision.all_equal
                          ? std::pow(std::max(0.0, 1 - share), static_cast<double>(values.size())) <= 1 - confidence
                          : estimate.half_width <= share * std::abs(estimate.mean);
  return precision;
}

bool is_settled(const StopRule& rule, const std::vector<std::optional<double>>& repetitions) {
  if (repetitions.size() >= rule.max) return true;
  std::vector<double> values;
  for (const auto& value : repetitions)
    if (value) values.push_back(*value);
  if (values.empty()) return repetitions.size() > 1;  // nothing to be known: more of it would help nobody
  const Precision precision = precision_of(rule, values);
  if (!precision.reached || precision.all_equal) return precision.reached;
  values.resize(values.size() - std::min(values.size(), kConfirmingValues));
  return precision_of(rule, values).reached;
}

std::optional<std::uint32_t> repetitions_needed(const StopRule& rule, std::uint32_t least,
                                                const std::vector<std::optional<double>>& repetitions) {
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

#include "behaviours/period_distribution.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/distribution.hpp"

namespace conclave {

template <>
struct Choices<PeriodLaw> {
  static constexpr std::pair<PeriodLaw, std::string_view> kNames[] = {
      {PeriodLaw::exponential, "exponential"}, {PeriodLaw::fixed, "fixed"},     {PeriodLaw::uniform, "uniform"},
      {PeriodLaw::pareto, "pareto"},           {PeriodLaw::weibull, "weibull"}, {PeriodLaw::lognormal, "lognormal"}};
};

namespace {

/// The gamma function for x >= 1, by Stirling's series, to about 1e-10.
double gamma_function(double x) {
  constexpr double kHalfLogTwoPi = 0.918938533204672741780;
  constexpr int kShift = 10;  // the series is accurate only for large arguments
  double divisor = 1;
  for (int i = 0; i < kShift; i++) divisor *= x + i;
  const double y = x + kShift;
  const double series = (1.0 / 12 - (1.0 / 360 - 1 / (1260 * y * y)) / (y * y)) / y;
  return exponential_of((y - 0.5) * natural_log(y) - y + kHalfLogTwoPi + series) / divisor;
}

/// The mean of the standard form that PeriodDistribution::sample() scales.
double standard_mean(PeriodLaw law, double shape) {
  if (law == PeriodLaw::pareto) return shape / (shape - 1);
  if (law == PeriodLaw::weibull) return gamma_function(1 + 1 / shape);
  return law == PeriodLaw::lognormal ? exponential_of(shape * shape / 2) : 1;
}

void check_period_shape(const PeriodKeys& keys, const Value& written, Diagnostics& diagnostics) {
  const PeriodLaw law = keys.distribution;
  const std::string name = ParamType<PeriodLaw>::write(law).text;
  const bool shaped = law == PeriodLaw::pareto || law == PeriodLaw::weibull || law == PeriodLaw::lognormal;
  if (!keys.shape) {
    if (shaped)
      diagnostics.error(written.at, fmt::format("`distribution: {}` needs a `shape`", name),
                        law == PeriodLaw::pareto ? "for example, `shape: 2.5`" : "for example, `shape: 0.5`");
    return;
  }
  const Location at = written.find("shape")->at;
  if (!shaped)
    diagnostics.error(at, fmt::format("`distribution: {}` has no `shape`", name),
                      "it belongs to pareto, weibull and lognormal");
  if (law == PeriodLaw::pareto && keys.shape->millionths <= Factor::kOne)
    diagnostics.error(at, fmt::format("a Pareto distribution of shape {} has no mean", text(*keys.shape)),
                      "expected more than 1");
  // Beyond this, nearly all samples would be shorter than a nanosecond.
  constexpr Factor kSigmaMax = Factor::of(4);
  if (law == PeriodLaw::lognormal && *keys.shape > kSigmaMax)
    diagnostics.error(at, fmt::format("a log-normal shape of {} is too large", text(*keys.shape)),
                      fmt::format("expected at most {}", text(kSigmaMax)));
}

}  // namespace

const ParamTable& PeriodKeys::params() {
  static const auto table =
      Params<PeriodKeys>()
          .require("mean", &PeriodKeys::mean, "mean length of a period", {.least = std::chrono::milliseconds(1)})
          .add("distribution", &PeriodKeys::distribution, "distribution of the length; uniform is from 0 to 2 × `mean`")
          .add("shape", &PeriodKeys::shape,
               "tail index for pareto, shape k for weibull, or standard deviation of the logarithm for lognormal",
               {.least = Factor::of(0.1), .most = Factor::of(100)});
  return table;
}

PeriodDistribution::PeriodDistribution(const PeriodKeys& keys)
    : keys_(keys),
      scale_ns_(static_cast<double>(keys.mean.count()) /
                standard_mean(keys.distribution, keys.shape.value_or(Factor{}).value())) {}

Duration PeriodDistribution::sample(Stream draws) const {
  const double shape = keys_.shape.value_or(Factor{}).value();
  const std::uint64_t word = draws.at(0);
  double standard = 1;
  switch (keys_.distribution) {
    case PeriodLaw::fixed: return keys_.mean;
    case PeriodLaw::exponential: standard = draw_exponential(word); break;
    case PeriodLaw::uniform: standard = 2 * unit_interval(word); break;
    case PeriodLaw::pareto: standard = draw_pareto(word, shape); break;
    case PeriodLaw::weibull: standard = exponential_of(natural_log(draw_exponential(word)) / shape); break;
    case PeriodLaw::lognormal: standard = exponential_of(shape * draw_normal(draws)); break;
  }
  const double ns = std::clamp(scale_ns_ * standard, 1.0, static_cast<double>(kLongestDuration.count()));
  return Duration(static_cast<std::int64_t>(ns));
}

std::string ParamType<PeriodDistribution>::schema() {
  return fmt::format(R"({{"anyOf":[{},{}]}})", ParamType<Duration>::schema(), PeriodKeys::params().schema());
}

std::optional<PeriodDistribution> ParamType<PeriodDistribution>::read(const Value& value, Diagnostics& diagnostics) {
  if (!value.is_scalar() && !value.is_map()) {
    params_detail::wrong_type(value, "a mean such as `10min`, or `{ mean: 10min, distribution: fixed }`", diagnostics);
    return std::nullopt;
  }
  Value written = value.is_map() ? value : Value::map(value.at);
  if (value.is_scalar()) written.set("mean", value);
  PeriodKeys keys;
  Diagnostics found;
  PeriodKeys::params().read(written, &keys, found);
  if (found.empty()) check_period_shape(keys, written, found);
  for (const Diagnostic& error : found.all()) diagnostics.error(error.at, error.message, error.hint);
  return found.empty() ? std::optional(PeriodDistribution(keys)) : std::nullopt;
}

Value ParamType<PeriodDistribution>::write(const PeriodDistribution& period) {
  return PeriodKeys::params().write(&period.keys());
}

}  // namespace conclave

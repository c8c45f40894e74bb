#include "core/options/random_duration.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/distribution.hpp"

namespace conclave {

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

double shape_of(const DurationOptions& keys) {
  if (keys.distribution == DurationLaw::normal)
    return keys.deviation ? static_cast<double>(keys.deviation->count()) / static_cast<double>(keys.mean.count())
                          : 0.25;
  return keys.shape.value_or(keys.alpha.value_or(Factor::of(2.5))).value();
}

}  // namespace

double standard_mean(DurationLaw law, double shape) {
  if (law == DurationLaw::pareto) return shape / (shape - 1);
  if (law == DurationLaw::weibull) return gamma_function(1 + 1 / shape);
  return law == DurationLaw::lognormal ? exponential_of(shape * shape / 2) : 1;
}

double standard_variate(DurationLaw law, double shape, std::uint64_t word, const Stream& draws) {
  switch (law) {
    case DurationLaw::fixed: break;
    case DurationLaw::uniform: return 2 * unit_interval(word);
    case DurationLaw::normal: return std::max(0.0, 1 + shape * draw_normal(draws));
    case DurationLaw::exponential: return draw_exponential(word);
    case DurationLaw::pareto: return draw_pareto(word, shape);
    case DurationLaw::weibull: return exponential_of(natural_log(draw_exponential(word)) / shape);
    case DurationLaw::lognormal: return exponential_of(shape * draw_normal(draws));
  }
  return 1;
}

const ParamTable& DurationOptions::params() {
  static const auto table =
      with_shape_params(
          Params<DurationOptions>()
              .require("mean", &DurationOptions::mean, "mean duration, before `cap` is applied", {.least = Duration(1)})
              .add("distribution", &DurationOptions::distribution, "distribution; uniform is from 0 to 2 × `mean`"))
          .add("cap", &DurationOptions::cap, "maximum duration; none if not given", {.least = Duration(1)});
  return table;
}

void DurationOptions::check(const Value& written, Diagnostics& diagnostics) const {
  const std::string name = ParamType<DurationLaw>::write(distribution).text;
  const auto at = [&](std::string_view key) { return written.find(key)->at; };
  const auto refuse = [&](std::string_view key, std::string_view law) {
    diagnostics.error(at(key), fmt::format("`{}` has no effect here", key),
                      fmt::format("it belongs to `distribution: {}`", law));
  };
  const bool pareto = distribution == DurationLaw::pareto;
  const bool needs_shape = distribution == DurationLaw::weibull || distribution == DurationLaw::lognormal;

  if (deviation && distribution != DurationLaw::normal) refuse("deviation", "normal");
  if (alpha && !pareto) refuse("alpha", "pareto");
  if (alpha && shape)
    diagnostics.error(at("alpha"), "`alpha` is another name for `shape`", "expected only one of them");
  if (alpha && alpha->millionths <= Factor::kOne)
    diagnostics.error(at("alpha"), fmt::format("a tail of index {} has no mean", text(*alpha)), "expected more than 1");

  if (!shape) {
    if (needs_shape)
      diagnostics.error(written.at, fmt::format("`distribution: {}` needs a `shape`", name),
                        "for example, `shape: 0.5`");
    return;
  }

  if (!pareto && !needs_shape)
    diagnostics.error(at("shape"), fmt::format("`distribution: {}` has no `shape`", name),
                      "it belongs to pareto, weibull and lognormal");
  if (pareto && shape->millionths <= Factor::kOne)
    diagnostics.error(at("shape"), fmt::format("a Pareto distribution of shape {} has no mean", text(*shape)),
                      "expected more than 1");

  // Beyond this, nearly all samples would be shorter than a nanosecond.
  constexpr Factor kSigmaMax = Factor::of(4);
  if (distribution == DurationLaw::lognormal && *shape > kSigmaMax)
    diagnostics.error(at("shape"), fmt::format("a log-normal shape of {} is too large", text(*shape)),
                      fmt::format("expected at most {}", text(kSigmaMax)));
}

RandomDuration::RandomDuration(const DurationOptions& keys)
    : keys_(keys),
      shape_(shape_of(keys)),
      scale_ns_(static_cast<double>(keys.mean.count()) / standard_mean(keys.distribution, shape_)),
      cap_(keys.cap.value_or(kLongestDuration)) {}

Duration RandomDuration::sample(Stream draws) const {
  if (keys_.distribution == DurationLaw::fixed) return std::min(cap_, keys_.mean);
  const double ns = scale_ns_ * standard_variate(keys_.distribution, shape_, draws.at(0), draws);
  return Duration(static_cast<std::int64_t>(std::clamp(ns, 1.0, static_cast<double>(cap_.count()))));
}

// The order of the operations decides the last bit, and so the fingerprints.
Duration RandomDuration::sample_delay(const Stream& draws) const {
  const auto mean = static_cast<double>(keys_.mean.count());
  double ns = 0;
  switch (keys_.distribution) {
    case DurationLaw::fixed: return std::min(cap_, keys_.mean);
    case DurationLaw::uniform:
      return std::min(
          cap_, Duration(static_cast<std::int64_t>(draw_below(draws.at(1), static_cast<std::uint64_t>(2 * mean)))));
    case DurationLaw::normal:
      ns = mean + (keys_.deviation ? static_cast<double>(keys_.deviation->count()) : mean / 4) * draw_normal(draws);
      break;
    case DurationLaw::pareto: ns = mean * (shape_ - 1) / shape_ * draw_pareto(draws.at(1), shape_); break;
    default: ns = scale_ns_ * standard_variate(keys_.distribution, shape_, draws.at(1), draws);
  }

  const double rounded_ns = std::clamp(ns, 0.0, static_cast<double>(kLongestDuration.count())) + 0.5;
  return std::min(cap_, Duration(static_cast<std::int64_t>(rounded_ns)));
}

std::string ParamType<RandomDuration>::schema() {
  return fmt::format(R"({{"anyOf":[{},{}]}})", ParamType<Duration>::schema(), DurationOptions::params().schema());
}

std::optional<RandomDuration> ParamType<RandomDuration>::read(const Value& value, Diagnostics& diagnostics) {
  if (!value.is_scalar() && !value.is_map()) {
    params_detail::wrong_type(value, "a mean such as `10min`, or `{ mean: 10min, distribution: fixed }`", diagnostics);
    return std::nullopt;
  }

  Value written = value.is_map() ? value : Value::map(value.at);
  if (value.is_scalar()) written.set("mean", value);

  DurationOptions keys;
  Diagnostics found;
  DurationOptions::params().read(written, &keys, found);
  if (found.empty()) keys.check(written, found);
  for (const Diagnostic& error : found.all()) diagnostics.error(error.at, error.message, error.hint);
  return found.empty() ? std::optional(RandomDuration(keys)) : std::nullopt;
}

Value ParamType<RandomDuration>::write(const RandomDuration& duration) {
  return DurationOptions::params().write(&duration.keys());
}

}  // namespace conclave

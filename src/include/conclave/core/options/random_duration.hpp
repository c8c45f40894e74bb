// A random duration, as an option: `10min`, or `{ mean: 10min, distribution: weibull, shape: 0.5 }`.
//
//   fixed        always the mean
//   uniform      from 0 to twice the mean
//   normal       around the mean with a `deviation`; a negative sample is 0
//   exponential  memoryless
//   pareto       heavy-tailed: P(X > x) falls like x^-shape
//   weibull      with shape k
//   lognormal    its logarithm has the standard deviation `shape`
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/params.hpp"
#include "core/random.hpp"

namespace conclave {

enum class DurationLaw : std::uint8_t { exponential, fixed, uniform, pareto, weibull, lognormal, normal };

template <>
struct Choices<DurationLaw> {
  static constexpr std::pair<DurationLaw, std::string_view> kNames[] = {
      {DurationLaw::fixed, "fixed"},        {DurationLaw::uniform, "uniform"},
      {DurationLaw::normal, "normal"},      {DurationLaw::exponential, "exponential"},
      {DurationLaw::pareto, "pareto"},      {DurationLaw::weibull, "weibull"},
      {DurationLaw::lognormal, "lognormal"}};
};

/// A sample of the distribution's standard form, which has the mean standard_mean(). For `normal`, `shape` is the
/// deviation divided by the mean. The two normal distributions use the words of `draws` from number 1 on, and the
/// others use `word`.
double standard_variate(DurationLaw law, double shape, std::uint64_t word, const Stream& draws);
double standard_mean(DurationLaw law, double shape);

/// The keys of the long form.
struct DurationOptions {
  Duration mean{};
  DurationLaw distribution = DurationLaw::exponential;
  std::optional<Factor> shape{};
  std::optional<Factor> alpha{};  ///< another name for the `shape` of `pareto`
  std::optional<Duration> deviation{};
  std::optional<Duration> cap{};
  static const ParamTable& params();

  /// Reports options that do not fit the distribution. `written` is the map that they were read from.
  void check(const Value& written, Diagnostics& diagnostics) const;
};

/// The rows that follow `mean` and `distribution` in every table of a random duration.
template <class Options>
Params<Options> with_shape_params(Params<Options> table) {
  return table
      .add("shape", &Options::shape,
           "tail index for `pareto` (2.5 if not given), k for `weibull`, or deviation of the logarithm for `lognormal`",
           {.least = Factor::of(0.1), .most = Factor::of(100)})
      .only_if("distribution is pareto|weibull|lognormal")
      .add("alpha", &Options::alpha, "another name for the `shape` of `pareto`")
      .only_if("distribution is pareto")
      .add("deviation", &Options::deviation, "standard deviation for `normal`; 25% of the mean if not given")
      .only_if("distribution is normal");
}

/// A distribution of durations, whose samples are the same on every machine.
class RandomDuration {
 public:
  RandomDuration() = default;
  /// Requires options that pass check().
  explicit RandomDuration(const DurationOptions& keys);

  const DurationOptions& keys() const { return keys_; }
  /// The length of a period: rounded down, and at least 1 ns so that time advances.
  Duration sample(Stream draws) const;
  /// An extra delay: rounded to the nearest nanosecond, and possibly 0. It leaves word 0 of `draws` to the caller.
  Duration sample_delay(const Stream& draws) const;

 private:
  DurationOptions keys_;
  double shape_ = 1;
  double scale_ns_ = 0;  ///< the factor that gives the standard form of the distribution the wanted mean
  Duration cap_ = kLongestDuration;
};

template <>
struct ParamType<RandomDuration> {
  static std::string name() { return "duration, or distribution"; }
  static std::string schema();
  static std::optional<RandomDuration> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const RandomDuration& duration);
};

template <>
struct SectionOf<RandomDuration> : SectionOf<DurationOptions> {};

}  // namespace conclave

// The distribution of a period of time, as an option: `10min`, or `{ mean: 10min, distribution: weibull, shape: 0.5 }`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/params.hpp"
#include "core/random.hpp"

namespace conclave {

enum class PeriodLaw : std::uint8_t { exponential, fixed, uniform, pareto, weibull, lognormal };

/// The keys of the long form.
struct PeriodKeys {
  Duration mean{};
  PeriodLaw distribution = PeriodLaw::exponential;
  std::optional<Factor> shape;
  static const ParamTable& params();
};

class PeriodDistribution {
 public:
  PeriodDistribution() = default;
  /// Requires a valid `shape` if the distribution has one.
  explicit PeriodDistribution(const PeriodKeys& keys);

  const PeriodKeys& keys() const { return keys_; }
  /// At least 1 ns and at most kLongestDuration. It is the same on every machine.
  Duration sample(Stream draws) const;

 private:
  PeriodKeys keys_;
  double scale_ns_ = 0;  ///< the factor that gives the standard form of the distribution the wanted mean
};

template <>
struct ParamType<PeriodDistribution> {
  static std::string name() { return "duration, or distribution"; }
  static std::string schema();
  static std::optional<PeriodDistribution> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const PeriodDistribution& period);
};

template <>
struct SectionOf<PeriodDistribution> : SectionOf<PeriodKeys> {};

}  // namespace conclave

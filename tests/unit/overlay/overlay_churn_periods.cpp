#include <doctest/doctest.h>

#include <cmath>
#include <numbers>

#include "core/options/random_duration.hpp"

namespace conclave {

TEST_CASE("churn periods: each distribution has the given mean and its own probability of exceeding it") {
  struct Case {
    DurationLaw law;
    double shape;
    double above_mean;
  };
  constexpr std::uint64_t kSamples = 100'000;
  const Duration mean = std::chrono::seconds(10);
  for (const Case& each : {Case{DurationLaw::fixed, 0, 0}, Case{DurationLaw::uniform, 0, 0.5},
                           Case{DurationLaw::exponential, 0, std::exp(-1)}, Case{DurationLaw::pareto, 3, 8.0 / 27},
                           Case{DurationLaw::weibull, 0.5, std::exp(-std::numbers::sqrt2)},
                           Case{DurationLaw::weibull, 2, std::exp(-std::numbers::pi / 4)},
                           Case{DurationLaw::lognormal, 1, std::erfc(0.5 / std::numbers::sqrt2) / 2}}) {
    const RandomDuration period({mean, each.law, Factor::of(each.shape)});
    Duration sum{};
    double above = 0;
    for (std::uint64_t i = 0; i < kSamples; i++) {
      const Duration sample = period.sample(Stream(1, "test").child(i));
      sum += sample;
      above += sample > mean;
    }
    CAPTURE(each.above_mean);
    CHECK(std::abs(seconds(sum) / kSamples - 10) < 0.25);  // 3.5 standard errors of the widest distribution
    CHECK(std::abs(above / kSamples - each.above_mean) < 0.006);
  }
}

}  // namespace conclave

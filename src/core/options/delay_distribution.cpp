#include "core/options/delay_distribution.hpp"

#include <algorithm>
#include <cstdint>

namespace conclave {

namespace {

/// The default of `cap`.
constexpr std::int64_t kCapInMeans = 20;

DurationOptions duration_options(const DelayOptions& delay) {
  return {.mean = delay.mean,
          .distribution = delay.distribution,
          .shape = delay.shape,
          .alpha = delay.alpha,
          .deviation = delay.deviation,
          .cap = delay.cap.value_or(std::min(delay.mean, kLongestDuration / kCapInMeans) * kCapInMeans)};
}

}  // namespace

const ParamTable& DelayOptions::params() {
  static const auto table =
      with_shape_params(Params<DelayOptions>()
                            .add("distribution", &DelayOptions::distribution, "distribution of the extra delay")
                            .require("mean", &DelayOptions::mean, "mean of the extra delay, before `cap` is applied"))
          .add("cap", &DelayOptions::cap, "maximum extra delay; 20 times the mean if not given",
               {.least = Duration(1)});
  return table;
}

void DelayOptions::check(const Value& written, Diagnostics& diagnostics) const {
  duration_options(*this).check(written, diagnostics);
}

DelayDistribution::DelayDistribution(const DelayOptions& options) : delay_(duration_options(options)) {}

std::optional<Duration> DelayDistribution::uniform_up_to() const {
  const DurationOptions& keys = delay_.keys();
  if (keys.distribution != DurationLaw::uniform || 2 * keys.mean > keys.cap) return std::nullopt;
  return 2 * keys.mean;
}

}  // namespace conclave

#include "core/delay_distribution.hpp"

#include <fmt/core.h>

namespace conclave {

namespace {

/// The default of `cap`.
constexpr std::int64_t kCapInMeans = 20;

}  // namespace

const ParamTable& DelayOptions::params() {
  static const auto table =
      Params<DelayOptions>()
          .add("distribution", &DelayOptions::distribution, "distribution of the extra delay")
          .require("mean", &DelayOptions::mean, "mean of the extra delay, before `cap` is applied",
                   {.least = Duration(1)})
          .add("deviation", &DelayOptions::deviation, "standard deviation for `normal`; 25% of the mean if not given")
          .add("alpha", &DelayOptions::alpha, "tail index for `pareto`, more than 1; 2.5 if not given")
          .add("cap", &DelayOptions::cap, "maximum extra delay; 20 times the mean if not given",
               {.least = Duration(1)});
  return table;
}

void DelayOptions::check(const Value& written, Diagnostics& diagnostics) const {
  const auto refuse = [&](std::string_view key, std::string_view shape) {
    diagnostics.error(written.find(key)->at, fmt::format("`{}` has no effect here", key),
                      fmt::format("it belongs to `distribution: {}`", shape));
  };
  if (deviation && distribution != JitterShape::normal) refuse("deviation", "normal");
  if (alpha && distribution != JitterShape::pareto) refuse("alpha", "pareto");
  if (alpha && alpha->millionths <= Factor::kOne)
    diagnostics.error(written.find("alpha")->at, fmt::format("a tail of index {} has no mean", text(*alpha)),
                      "expected more than 1");
}

DelayDistribution::DelayDistribution(const DelayOptions& options)
    : shape_(options.distribution),
      mean_(static_cast<double>(options.mean.count())),
      twice_mean_ns_(static_cast<std::uint64_t>(2 * mean_)),
      deviation_(options.deviation ? static_cast<double>(options.deviation->count()) : mean_ / 4),
      alpha_(options.alpha.value_or(Factor::of(2.5)).value()),
      cap_(options.cap.value_or(std::min(options.mean, kLongestDuration / kCapInMeans) * kCapInMeans)) {}

std::optional<Duration> DelayDistribution::uniform_up_to() const {
  if (shape_ != JitterShape::uniform || twice_mean_ns_ > static_cast<std::uint64_t>(cap_.count())) return std::nullopt;
  return Duration(static_cast<std::int64_t>(twice_mean_ns_));
}

}  // namespace conclave

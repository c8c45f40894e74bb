// A random delay, as the link fault `jitter` and the sync time of a disk have it.
//
//   uniform      from 0 to twice the mean
//   normal       around the mean with a deviation; a negative sample is 0
//   exponential  memoryless
//   pareto       heavy-tailed: P(X > x) falls like x^-alpha
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "core/distribution.hpp"
#include "core/params.hpp"
#include "core/time.hpp"

namespace conclave {

enum class JitterShape { uniform, normal, exponential, pareto };

template <>
struct Choices<JitterShape> {
  static constexpr std::pair<JitterShape, std::string_view> kNames[] = {{JitterShape::uniform, "uniform"},
                                                                        {JitterShape::normal, "normal"},
                                                                        {JitterShape::exponential, "exponential"},
                                                                        {JitterShape::pareto, "pareto"}};
};

struct DelayOptions {
  JitterShape distribution = JitterShape::uniform;
  Duration mean{};
  std::optional<Duration> deviation;
  std::optional<Factor> alpha;
  std::optional<Duration> cap;
  static const ParamTable& params();

  /// Reports options that do not fit the distribution. `written` is the map that they were read from.
  void check(const Value& written, Diagnostics& diagnostics) const;
};

class DelayDistribution {
 public:
  explicit DelayDistribution(const DelayOptions& options);

  /// Uses the words of `draws` from number 1 on.
  Duration sample(const Stream& draws) const { return std::min(cap_, uncapped(draws)); }
  /// The maximum, if the distribution is uniform and the cap has no effect.
  std::optional<Duration> uniform_up_to() const;

 private:
  static Duration whole(double ns) {
    const auto most = static_cast<double>(kLongestDuration.count());
    return ns <= 0 ? Duration{} : Duration(static_cast<std::int64_t>(std::min(ns, most) + 0.5));
  }
  double pareto_minimum() const { return mean_ * (alpha_ - 1) / alpha_; }

  Duration uncapped(const Stream& draws) const {
    switch (shape_) {
      case JitterShape::uniform: return Duration(static_cast<std::int64_t>(draw_below(draws.at(1), twice_mean_ns_)));
      case JitterShape::normal: return whole(mean_ + deviation_ * draw_normal(draws));
      case JitterShape::exponential: return whole(mean_ * draw_exponential(draws.at(1)));
      case JitterShape::pareto: return whole(pareto_minimum() * draw_pareto(draws.at(1), alpha_));
    }
    return {};
  }

  JitterShape shape_;
  double mean_;
  std::uint64_t twice_mean_ns_;
  double deviation_;
  double alpha_;
  Duration cap_;
};

}  // namespace conclave

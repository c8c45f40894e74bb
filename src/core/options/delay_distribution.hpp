// A random extra delay, as the link fault `jitter` and the sync time of a disk have it: a RandomDuration that is
// uniform and capped unless the scenario says otherwise.
#pragma once

#include <optional>

#include "core/distribution.hpp"
#include "core/options/random_duration.hpp"
#include "core/time.hpp"

namespace conclave {

using JitterShape = DurationLaw;

struct DelayOptions {
  DurationLaw distribution = DurationLaw::uniform;
  Duration mean{};
  std::optional<Duration> deviation;
  std::optional<Factor> alpha;
  std::optional<Duration> cap;
  std::optional<Factor> shape{};
  static const ParamTable& params();

  /// Reports options that do not fit the distribution. `written` is the map that they were read from.
  void check(const Value& written, Diagnostics& diagnostics) const;
};

class DelayDistribution {
 public:
  explicit DelayDistribution(const DelayOptions& options);

  /// Uses the words of `draws` from number 1 on.
  Duration sample(const Stream& draws) const { return delay_.sample_delay(draws); }
  /// The maximum, if the distribution is uniform and the cap has no effect.
  std::optional<Duration> uniform_up_to() const;

 private:
  RandomDuration delay_;
};

}  // namespace conclave

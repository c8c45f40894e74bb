// These types have moved to core/options/random_duration.hpp. This header serves code that uses the released names.
#pragma once

#include "core/options/random_duration.hpp"

namespace conclave {

using PeriodLaw = DurationLaw;
using PeriodKeys = DurationOptions;
using PeriodDistribution = RandomDuration;

}  // namespace conclave

// Moved: core/options/random_duration.hpp. Kept for what was written against the released headers.
#pragma once

#include "core/options/random_duration.hpp"

namespace conclave {

using PeriodLaw = DurationLaw;
using PeriodKeys = DurationOptions;
using PeriodDistribution = RandomDuration;

}  // namespace conclave

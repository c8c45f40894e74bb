// The times of the faults that a timeline marks.
#pragma once

#include <string>

#include "tools/sweep/campaign.hpp"

namespace conclave {

/// Returns the sweep's presentation. If a metric is a time series, it gets the member `faults`, which has for each
/// Point::key() a list of {name, from_s, until_s}. A fault whose time depends on the run has only its name, and one
/// that is in force throughout is left out. Only the first 1,000 points are loaded.
std::string with_fault_marks(const Campaign& campaign);

}  // namespace conclave

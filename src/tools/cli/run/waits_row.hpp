// The row `waits` of a run's summary: where the time of its main kind of work went.
#pragma once

#include <string>

#include "simulator/run/results/report.hpp"

namespace conclave {

/// Returns the row's lines, or an empty text if no work has taken any time. A brief row has one line.
std::string waits_row(const Report& report, bool is_brief);

/// True if the user has asked for the waits, or if the row says that they were not measured.
bool is_waits_row_needed(const Report& report);

}  // namespace conclave

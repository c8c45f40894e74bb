// The console summary of one run.
#pragma once

#include <string>

#include "simulator/run/results/report.hpp"

namespace conclave {

/// The summary is short unless `verbose` is set: passing checks share a line, and outcomes give only their key figures.
std::string report_text(const Report& report, const Placement& placement, bool colour, bool verbose = false);

/// Only the checks that do not pass, with their causes, and the last line.
std::string quiet_report_text(const Report& report, const Placement& placement, bool colour);

}  // namespace conclave

// Reads a table of expected values, and matches its rows with the points of a sweep.
//
// The file is relative to the sweep file. A unit stands in the title or the cell, as in `latency (ms)`, `rate
// (kops/s)`, `rate (TPS)`, `goodput (Mbit/s)` or `5%`.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "simulator/import/file_report.hpp"
#include "tools/sweep/storage/plan.hpp"

namespace conclave {

/// Each entry is a Point::key() and a value in the metric's unit.
using ReferenceValues = std::vector<std::pair<std::string, double>>;

/// A row applies to each point that has its values of the parameters. Throws TableError.
ReferenceValues read_reference_table(std::string_view text, const MetricSpec& metric, const SweepPlan& plan,
                                     FileReport& report);

}  // namespace conclave

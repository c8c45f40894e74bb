// The console's answer to a sweep: for each metric, the designs against the first parameter, with the paired
// differences to the first design.
#pragma once

#include <string>
#include <vector>

#include "sweep/point_statistics.hpp"
#include "sweep/store.hpp"
#include "sweep/where.hpp"

namespace conclave {

/// Empty if the sweep names no metrics, or no selected run has one.
std::string comparison_text(const Store& store, const SweepPlan& plan, const Where& where);

/// The same means, intervals and marks for one point, with a row for each metric. The values are those of point 0.
/// `complete` is false if some of its runs are not done.
std::string point_table(const std::vector<MetricSamples>& metrics, const PointCaveats& caveats, bool complete);

}  // namespace conclave

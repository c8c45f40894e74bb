// The console's answer to a sweep: for each metric, the designs against the first parameter, with the paired
// differences and changes against the first design; or its limits; or the effects of its sampled parameters.
//
// Points are paired by seed, because agents of the same name get the same random numbers at every point. These choices
// can still change with the size of a group:
//
//   - What a link fault or an overlay's `edge_loss` does to a message, with any group that is listed before the
//     sender's or the receiver's.
//   - The `jitter` of retransmissions, with any group that is listed before the receiver's.
//   - The lots between equal bids in the rounds of `bertsekas`, with any group that is listed before the bidders.
//   - A generated overlay, with the groups that it connects.
//   - The agents that a fault's `count` or `--swarm` samples, with the groups from which it samples.
//   - The start times of external programs, with any group of external programs.
//
// Signing keys, the process numbers of external programs and the values of a liar's own wrong answers also follow an
// agent's position in the scenario.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/sweep/design/where.hpp"
#include "tools/sweep/statistics/point_statistics.hpp"
#include "tools/sweep/storage/store.hpp"
#include "tools/sweep/tables/text_table.hpp"

namespace conclave {

struct ComparedPoints : CaptionedTables {
  std::string omitted;              ///< The text counts the metrics and points for which the tables have no room.
  std::vector<std::string> advice;  ///< These lines address the user, so they belong in no caption.
};

/// The console has room for only some points and metrics. A paper gets all points, and all metrics that the sweep
/// names.
enum class TableReader : std::uint8_t { console, paper };

/// The result has no tables if no selected run has a metric.
ComparedPoints compare_points(const Store& store, const SweepPlan& plan, const Where& where, TableReader reader);

/// Returns `12.3 ± 1.4`, or `96.7 [83.3, 99.4]` if the interval is not symmetric. `factor` is the size of the unit to
/// show.
std::string estimate_text(const PointEstimate& estimate, double factor, bool with_sign);

/// The same means, intervals and marks for one point, with a row for each metric. The values are those of point 0.
/// `complete` is false if some of its runs are not done.
std::string point_table(const std::vector<MetricSamples>& metrics, const PointCaveats& caveats, bool complete);

}  // namespace conclave

// The results of a sweep for other programs. Equal for equal sweeps: neither how many workers there were nor what was
// interrupted shows, unless times are asked for.
#pragma once

#include "simulator/trace/output.hpp"
#include "tools/sweep/design/where.hpp"
#include "tools/sweep/storage/store.hpp"

namespace conclave {

struct ExportOptions {
  Where where;
  bool wide = false;   ///< a row for each run, metrics as columns; else a row for each metric of a run
  bool times = false;  ///< also how long each run took on which host
};

/// RFC 4180, with a head. `plan` is that of the store, or a part of it. Returns how many rows there are below the head.
std::size_t export_csv(const Store& store, const SweepPlan& plan, const ExportOptions& options, Output& out);
/// A line for each run. Returns how many.
std::size_t export_json_lines(const Store& store, const SweepPlan& plan, const ExportOptions& options, Output& out);
/// A row or line for each metric at each point, with its interval and its paired difference. Returns how many.
std::size_t export_summary(const Store& store, const SweepPlan& plan, const Where& where, bool csv, Output& out);

}  // namespace conclave

// The key `references` of a sweep file: expected values, which tables and figures show beside the results.
#pragma once

#include "tools/sweep/storage/plan.hpp"

namespace conclave {

/// Evaluates each reference at the sweep's points, and adds the values to the plan's presentation. Call it after the
/// sweep's identity is known, so that a reference's table is no input of any run.
void read_references(const Sweep& sweep, SweepPlan& plan, Diagnostics& diagnostics);

/// Returns the files of the references' tables, which no output may overwrite.
std::vector<std::filesystem::path> reference_files(const SweepPlan& plan);

}  // namespace conclave

// A recorded run for a caller that reads no outcome. Long lists go to outcome.json without being held in memory.
#pragma once

#include <fstream>
#include <string_view>

#include "simulator/run/judge/judged_run.hpp"

namespace conclave {

inline constexpr std::string_view kOutcomeFile = "outcome.json";

/// As record_run(), but the outcomes of the report have only their summaries, unless `expect` reads them.
/// `outcome` is opened on this run's file, before another run can replace the folder.
Report record_streamed_run(const Scenario& scenario, PreparedRun& run, const Recording& recording, RunOptions options,
                           std::ifstream& outcome);

/// Prints the line of `conclave run --json` for such a report. Throws OutputError.
void print_streamed_report(const Report& report, std::istream& outcome, Output& out);

}  // namespace conclave

// The page and the figures of one or more sweeps. Several are told apart by a first parameter, `sweep`.
//
// The page also compares the parts of a latency by their total. The first sentences name the points at which only one
// design has a value, and the list of runs has those that lack one. A command for a run of another release names that
// release.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "tools/report/page/report_page.hpp"
#include "tools/report/sweeps/figure_script.hpp"
#include "tools/sweep/storage/plan.hpp"

namespace conclave {

struct StoredSweep {
  std::filesystem::path database;
  SweepPlan plan;  ///< the stored one, or with the figures of its sweep file
};

/// Throws UserError.
ReportPage report_of_sweeps(const std::vector<StoredSweep>& sweeps);

/// The names of the declared figures.
std::vector<std::string> figure_names(const std::vector<StoredSweep>& sweeps);
/// The figure at a position of figure_names(), or the default one if there are none. Throws UserError.
SweepDrawing figure_of_sweeps(const std::vector<StoredSweep>& sweeps, std::size_t position);

}  // namespace conclave

// work_units.csv of a run folder: one row for each unit in the work ledger.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "simulator/run/results/work/work_ledger.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

/// Throws OutputError.
void write_work_table(const WorkLedger& ledger, const Roster& roster, Output& out);

/// The times and states of the units of these kinds, without their agents and numbers. Throws UserError if the file is
/// damaged.
std::map<std::string, std::vector<WorkUnit>> read_work_table(const std::filesystem::path& file,
                                                             const std::vector<std::string>& kinds);

}  // namespace conclave

// The logs of batch systems: the columns of a job, and the Standard Workload Format of the Parallel Workloads Archive.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/offered_jobs.hpp"
#include "core/units.hpp"
#include "scenario/import/table.hpp"

namespace conclave {

/// The user's titles. Those that are absent are looked for.
struct JobColumns {
  std::optional<std::string> run_time, estimate, cores, tasks;
  ComputeSpeed core_speed{1'000'000'000};
};

/// `unit` is that of plain numbers under a title without one.
std::vector<Column> job_columns(const JobColumns& chosen, std::optional<Duration> unit);

/// By row: its job, or nothing if it never ran. The job_columns() begin at the table's column `first`. Throws
/// TableError.
std::vector<std::optional<RecordedJob>> read_jobs(Table& table, std::size_t first, ComputeSpeed core_speed,
                                                  FileReport& report);

/// Whether the first line that is no `;` comment has 18 numbers. Both take decoded text.
bool is_swf(std::string_view text);
/// Adds the titles of the format. Throws TableError.
Sheet read_swf(std::string_view text, FileReport& report);

}  // namespace conclave

// The logs of batch systems: the columns of a job, the output of Slurm's `sacct`, and the Standard Workload Format.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/units.hpp"
#include "core/work/offered_jobs.hpp"
#include "simulator/import/tables/table.hpp"

namespace conclave {

/// The user's titles. Those that are absent are looked for.
struct JobColumns {
  std::optional<std::string> run_time, estimate, cores, tasks, start, end, job;
  ComputeSpeed core_speed{1'000'000'000};
};

/// Declares the columns of a job. `unit` is that of plain numbers under a title without one.
std::vector<Column> job_columns(const JobColumns& chosen, std::optional<Duration> unit);

/// Removes the rows that are steps of a job. The `columns` must end with the job_columns(). Throws TableError.
void drop_job_steps(TableRows& rows, std::span<const Column> columns, FileReport& report);

/// Returns for each row its job, or nothing if it never ran. The job_columns() begin at the table's column `first`.
/// Throws TableError.
std::vector<std::optional<RecordedJob>> read_jobs(Table& table, std::size_t first, ComputeSpeed core_speed,
                                                  FileReport& report);

// The following functions take decoded text, and the readers throw TableError.

/// Whether the first line that is no `;` comment has the 18 fields of the format, or more.
bool is_swf(std::string_view text);
/// Adds the titles of the format, and gives a job with several lines one row.
Sheet read_swf(std::string_view text, FileReport& report);
/// Reads fields between bars, or in the fixed widths that a line of dashes shows. Nothing for any other text.
std::optional<Sheet> read_sacct(std::string_view text, FileReport& report);

}  // namespace conclave

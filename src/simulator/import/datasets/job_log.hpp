// The logs of batch systems: the columns of a job, the output of Slurm's `sacct`, and the Standard Workload Format.
//
// Numbers without a unit get a note, and the raw time limit of Slurm is in minutes. Without a column of cores, one
// whose title or powers of two suggest cores gives a warning.
//
// Some logs have several rows for one job, which must not count as several jobs. Rows are therefore grouped before
// `where` selects among them:
//
//   - Slurm's `sacct` may print fields between bars, or in fixed widths. A row such as `7.batch`, `7.extern` or `7.0`
//     is a step of job 7, and is skipped. Without identifiers, a step is a row whose `Timelimit`, `Partition` and
//     `User` are empty. A table without any of these fields gets a note, or a warning if over 25% of its rows repeat
//     the times above them. A `|` within a field of free text, such as `Constraints`, stays in that field.
//   - In the Standard Workload Format, the partial executions of a job (status 2 to 4) are skipped if it has a summary
//     line. Otherwise their run times are added up, and the job has the other fields of its first part. Requested
//     processors replace missing allocated ones. Dependencies, and fields after the 18th, are ignored.
//
// A job whose part on one worker would exceed the limit of a task is divided further by its cores, and a larger
// estimate is reduced to that limit. Both give a note. The work of a whole job is reported, and ranked by
// `shortest_job`, only up to about 1.8e19 and 4.4e18 operations.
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

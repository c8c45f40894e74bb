#include "protocols/hierarchy/job_replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "core/text/wording.hpp"
#include "core/user_error.hpp"

namespace conclave {

namespace {

/// The parts of a task differ by at most one core, and the first is the widest.
std::uint32_t cores_of_part(const RecordedJob& row, std::uint32_t parts, std::uint64_t part) {
  return row.cores / parts + (part < row.cores % parts ? 1 : 0);
}

static_assert(static_cast<double>(kTaskFlopsMax) == kRecordedFlopsMax);

void check_replayed_limits(const ReplayedJobs& log, const RecordedJob& row) {
  if (log.tasks(row) <= kTasksMax) return;
  throw UserError(fmt::format("{}: line {}: the job would have {}, and the limit is {}; give the members more cores",
                              row.file ? *row.file : "the job log", row.line, counted(log.tasks(row), "task"),
                              kTasksMax));
}

void note_extreme_jobs(const ReplayedJobs& log, Derivation& derivation) {
  const auto note = [&](const std::string& what, const auto& applies) {
    const auto first = std::ranges::find_if(log.all(), applies);
    if (first == log.all().end()) return;
    derivation.note("option_advice", "job",
                    fmt::format("has at most {:.0e} operations in a task, so {} ({} of {}, the first in line {})",
                                kRecordedFlopsMax, what, std::ranges::count_if(log.all(), applies),
                                counted(log.all().size(), "job"), first->line),
                    {});
  };

  note("larger ones are divided by their cores",
       [&](const RecordedJob& row) { return row.flops * std::min(row.cores, log.worker_cores()) > kRecordedFlopsMax; });
  note("larger estimates are reduced to that", [&](const RecordedJob& row) {
    return row.estimated_flops.value_or(0) * cores_of_part(row, log.parts(row), 0) > kRecordedFlopsMax;
  });
}

}  // namespace

JobSection replayed_job(JobSection section, const ReplayedJobs& log, const RecordedJob& row) {
  check_replayed_limits(log, row);
  section.cores.reset();
  section.calls.reset();
  section.graph.assign(log.tasks(row), {});

  for (std::size_t i = 0; i < section.graph.size(); i++) {
    const std::uint32_t cores = cores_of_part(row, log.parts(row), i % log.parts(row));
    const auto work = [&](double flops) {
      return ComputeSpeed{static_cast<std::uint64_t>(std::clamp(std::round(flops * cores), 1.0, kRecordedFlopsMax))};
    };
    TaskSection& task = section.graph[i];
    task.cores = cores;
    task.work = work(row.estimated_flops.value_or(row.flops));
    if (row.estimated_flops) task.actual_work = work(row.flops);
    task.kind = static_cast<std::uint32_t>(i % section.kinds);
    task.bytes = section.bytes;
    task.failure_cost = section.failure_cost;
    task.uncertainty = section.uncertainty;
  }
  return section;
}

JobSection largest_replayed_job(const JobSection& section, const ReplayedJobs& log) {
  if (log.all().empty()) return section;
  return replayed_job(section, log,
                      *std::ranges::max_element(log.all(), {}, [&](const RecordedJob& row) { return log.tasks(row); }));
}

void report_replayed_jobs(const JobSection& section, const ReplayedJobs& log, Derivation& derivation) {
  if (log.all().empty()) return;
  for (const RecordedJob& row : log.all()) check_replayed_limits(log, row);

  const JobSection defaults;
  const Value given = JobSection::params().write(&section), usual = JobSection::params().write(&defaults);
  for (const std::string key : {"tasks", "layers", "work", "spread", "graph", "cores", "calls"})
    if (given.find(key) && (!usual.find(key) || !same_value(*given.find(key), *usual.find(key))))
      derivation.no_effect("job." + key, "has no effect, because the job log defines the tasks");

  note_extreme_jobs(log, derivation);
  const auto is_wide = [&](const RecordedJob& row) { return row.cores > log.worker_cores(); };
  if (const auto wide = std::ranges::count_if(log.all(), is_wide))
    derivation.note(
        "option_advice", "members",
        fmt::format(
            "use at most {} each, so wider tasks are divided into parts that need not run at the same time ({} of {})",
            counted(log.worker_cores(), "core"), wide, counted(log.all().size(), "job")),
        {});
}

}  // namespace conclave

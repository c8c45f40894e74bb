#include "protocols/hierarchy/job_replay.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "core/user_error.hpp"
#include "core/wording.hpp"

namespace conclave {

namespace {

/// The parts of a task differ by at most one core, and the first is the widest.
std::uint32_t cores_of_part(const RecordedJob& row, std::uint32_t parts, std::uint64_t part) {
  return row.cores / parts + (part < row.cores % parts ? 1 : 0);
}

void check_replayed_limits(const ReplayedJobs& log, const RecordedJob& row) {
  const auto number = &row - log.all().data() + 1;
  if (log.tasks(row) > kTasksMax)
    throw UserError(
        fmt::format("job {} of the log would have {} tasks, and the limit is {}; give the members more cores, with "
                    "`all_cores: true`",
                    number, log.tasks(row), kTasksMax));
  const double flops = std::max(row.flops, row.estimated_flops.value_or(0)) * cores_of_part(row, log.parts(row), 0);
  if (const auto most = static_cast<double>(kTaskFlopsMax); flops > most)
    throw UserError(
        fmt::format("job {} of the log has a task of {:.3g} operations, and the limit is {:.3g}; divide "
                    "`replay.jobs.core_speed` and the hosts' `speed` by the same factor",
                    number, flops, most));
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
      return ComputeSpeed{static_cast<std::uint64_t>(std::max(std::round(flops * cores), 1.0))};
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
  if (const auto wide = std::ranges::count_if(log.all(), [&](const RecordedJob& row) { return log.parts(row) > 1; }))
    derivation.note(
        "option_advice", "members",
        fmt::format(
            "use at most {} each, so wider tasks are divided into parts that need not run at the same time ({} of {})",
            counted(log.worker_cores(), "core"), wide, counted(log.all().size(), "job")),
        {});
}

}  // namespace conclave

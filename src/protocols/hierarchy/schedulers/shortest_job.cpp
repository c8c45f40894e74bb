// Shortest job first: the tasks of a job with less estimated work go before all tasks of a job with more.

#include <algorithm>

#include "protocols/hierarchy/heft.hpp"
#include "words/hierarchy/scheduler.hpp"

namespace conclave {
namespace {

class ShortestJobScheduler final : public Scheduler {
 public:
  bool needs_all_workers() const override { return false; }

  /// The high bits of a priority fall with the job's work, and the low bits rise with the task's upward rank.
  JobSchedule plan(const SchedulingProblem& problem) override {
    constexpr unsigned kRankBits = 20;
    constexpr std::uint64_t kWorkMost = (std::uint64_t{1} << (62 - kRankBits)) - 1, kFlopsPerUnit = 1'000'000;

    double flops = 0;
    for (const SchedulingTask& task : problem.tasks) flops += static_cast<double>(task.flops);
    const auto work = static_cast<std::uint64_t>(std::min(flops / kFlopsPerUnit, static_cast<double>(kWorkMost)));

    const std::vector<Duration> ranks = upward_ranks(problem);
    const std::int64_t step = (std::ranges::max(ranks).count() >> kRankBits) + 1;
    JobSchedule schedule{.orders_only_jobs = true};
    for (const Duration rank : ranks)
      schedule.priorities.push_back((kWorkMost - work) << kRankBits | static_cast<std::uint64_t>(rank.count() / step));
    return schedule;
  }
};

const bool registered = SchedulerCatalog::add<ShortestJobScheduler>(
    {.name = "shortest_job",
     .family = "hierarchy",
     .summary = "serves the job with the least work first",
     .about = "Within a job it is `earliest_finish`. A short job waits only for the tasks that workers hold already. A "
              "steady stream of short jobs can starve a long one.",
     .example = "hierarchy_member: { scheduler: shortest_job }"});

}  // namespace
}  // namespace conclave

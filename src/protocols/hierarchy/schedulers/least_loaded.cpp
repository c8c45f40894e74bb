// Join the shortest queue: a baseline that ignores speeds and the location of data.

#include <algorithm>

#include "words/hierarchy/scheduler.hpp"

namespace conclave {
namespace {

class LeastLoadedScheduler final : public Scheduler {
 public:
  bool needs_all_workers() const override { return false; }
  bool chooses() const override { return true; }

  std::size_t choose(const ReadyTask&, const std::vector<WorkerCandidate>& candidates) override {
    const auto fewer = [](const WorkerCandidate& a, const WorkerCandidate& b) { return a.tasks < b.tasks; };
    return static_cast<std::size_t>(std::min_element(candidates.begin(), candidates.end(), fewer) - candidates.begin());
  }
};

const bool registered = SchedulerCatalog::add<LeastLoadedScheduler>(
    {.name = "least_loaded",
     .family = "hierarchy",
     .summary = "gives each ready task to the worker with the fewest tasks",
     .about = "It ignores the speeds of workers and the location of data, so it is a baseline for the others.",
     .example = "hierarchy_member: { scheduler: least_loaded }"});

}  // namespace
}  // namespace conclave

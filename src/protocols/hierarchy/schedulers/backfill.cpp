// EASY backfilling (Lifka 1995). It needs the free cores and memory of every worker at each decision, which no hook of
// a scheduler has, so the root's team implements it (team/batch_dispatcher.hpp).

#include "words/hierarchy/scheduler.hpp"

namespace conclave {
namespace {

class BackfillScheduler final : public Scheduler {
 public:
  bool needs_all_workers() const override { return false; }
};

const bool registered = SchedulerCatalog::add<BackfillScheduler>(
    {.name = "backfill",
     .family = "hierarchy",
     .summary = "first come, first served, with EASY backfilling for cores and memory",
     .about = "The first task that does not fit gets a reservation. A later task starts before it only if, by the "
              "estimates, that does not delay it. It needs `structure: flat` and `window: 1`, which are then the "
              "defaults, as is `speculate: false`.",
     .example = "hierarchy_member: { scheduler: backfill }"});

}  // namespace
}  // namespace conclave

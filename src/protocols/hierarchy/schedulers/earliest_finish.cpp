// List scheduling without a plan. These are the defaults of the interface, so the class overrides nothing.

#include "words/hierarchy/scheduler.hpp"

namespace conclave {
namespace {

class EarliestFinishScheduler final : public Scheduler {
 public:
  bool needs_all_workers() const override { return false; }
};

const bool registered = SchedulerCatalog::add<EarliestFinishScheduler>(
    {.name = "earliest_finish",
     .family = "hierarchy",
     .summary = "gives each ready task to the worker that should finish it first",
     .about = "The ready tasks of a job are taken by upward rank. A task waits for a fast worker if a slow one would "
              "finish later.",
     .example = "hierarchy_member: { scheduler: earliest_finish }"});

}  // namespace
}  // namespace conclave

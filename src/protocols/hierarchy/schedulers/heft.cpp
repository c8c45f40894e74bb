// Heterogeneous Earliest Finish Time (Topcuoglu, Hariri, Wu 2002): every task gets its worker and its start in advance.

#include "protocols/hierarchy/heft.hpp"

#include "words/hierarchy/scheduler.hpp"

namespace conclave {
namespace {

class HeftScheduler final : public Scheduler {
 public:
  struct Options {
    bool insertion = true;
    static const ParamTable& params() {
      static const auto table = Params<Options>().add(
          "insertion", &Options::insertion, "a task may be planned into an idle gap between tasks of higher rank");
      return table;
    }
  };
  HeftScheduler(const Options& options, const Deployment&) : insertion_(options.insertion) {}

  JobSchedule plan(const SchedulingProblem& problem) override { return heft_schedule(problem, insertion_); }

 private:
  const bool insertion_;
};

const bool registered = SchedulerCatalog::add<HeftScheduler>(
    {.name = "heft",
     .family = "hierarchy",
     .summary = "a static schedule by upward rank and earliest finish time",
     .about = "`structure: heft` is this scheduler in a flat organisation. With `data: direct`, data travel as in the "
              "published algorithm.",
     .example = "hierarchy_member: { structure: flat, scheduler: heft, data: direct }"});

}  // namespace
}  // namespace conclave

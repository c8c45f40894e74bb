// The default scheduler: online earliest finish time, or a static HEFT schedule if that is predicted to end earlier.

#include "protocols/hierarchy/heft.hpp"
#include "words/hierarchy/scheduler.hpp"

namespace conclave {
namespace {

class AdaptiveScheduler final : public Scheduler {
 public:
  struct Options {
    std::uint64_t plan_up_to = kPlannedMost;
    static const ParamTable& params() {
      static const auto table = Params<Options>().add(
          "plan_up_to", &Options::plan_up_to, "largest product of tasks and members for which it computes a schedule");
      return table;
    }
  };
  AdaptiveScheduler(const Options& options, const Deployment&) : plan_up_to_(options.plan_up_to) {}

  JobSchedule plan(const SchedulingProblem& problem) override { return tentative_heft(problem, plan_up_to_); }
  bool needs_all_workers() const override { return false; }

 private:
  const std::uint64_t plan_up_to_;
};

const bool registered = SchedulerCatalog::add<AdaptiveScheduler>(
    {.name = "adaptive",
     .family = "hierarchy",
     .summary = "earliest finish time, or a HEFT schedule if that is predicted to be faster",
     .about = "This is the default. The root computes a HEFT schedule only if all estimates are exact, the job is "
              "small enough and no other job is open. It takes the schedule's workers, but not its order, if "
              "that is predicted to gain over 1%.",
     .example = "hierarchy_member: { scheduler: { adaptive: { plan_up_to: 1000000 } } }"});

}  // namespace
}  // namespace conclave

// Prediction: whoever begins a job has said before what it expects of it, and before anybody has begun a task of it.
// Nothing expected is below what no schedule can beat. `error` bounds how far the measured makespan may be from the
// first one that was predicted, whatever has been reorganised on the way; an order of magnitude is always too much.
//
// The time for which the predicting root is down does not count, until a successor has taken the job over. The default
// bound also allows for the work of jobs that start later, which may overtake and which no prediction can know. For the
// same reason it leaves out the time in which a created task is open, the time by which tasks exceed estimates that
// have no bound, the time in which members wait for models (call_time.hpp), and the time until sold tasks are awarded.

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/checkers/busy_workers.hpp"
#include "observers/checkers/hierarchy/call_time.hpp"
#include "observers/checkers/job_name.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/hierarchy/job_work.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/auction/events.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/policy_events.hpp"
#include "words/hierarchy/stop_events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {
namespace {

/// A job may take so many times as long as was expected, unless a scenario says it.
constexpr std::int64_t kTimesMost = 10;

/// Adds up the time that no prediction can foresee, over all jobs.
class UnforeseenTime {
 public:
  void observe(const Event& event) {
    if (!open_.empty()) total_ += event.time - last_;
    last_ = event.time;
    dispatch<TaskCreated, TaskSettled, JobFinished, EstimateExceeded>(
        *event.record, Overload{
                           [&](const TaskCreated& task) { open_.emplace(task.job, task.task); },
                           [&](const TaskSettled& task) {
                             open_.erase({task.job, task.task});
                           },
                           [&](const JobFinished& job) {
                             open_.erase(open_.lower_bound({job.job, 0}), open_.upper_bound({job.job, UINT32_MAX}));
                           },
                           [&](const EstimateExceeded& task) { total_ += task.excess; },
                       });
  }
  Duration total() const { return total_; }

 private:
  std::set<std::pair<std::uint64_t, std::uint32_t>> open_;  ///< created tasks
  Time last_;
  Duration total_{};
};

/// Adds up the time in which sellers look for contractors. A search counts when it ends in an award, so one that is
/// stuck excuses nothing.
class SellingTime {
 public:
  explicit SellingTime(const RunFacts& facts) {
    for (const Group& group : facts.roster.groups())
      if (sells_work(facts.estimate, group)) sellers_.push_back(group.agents);
  }

  bool reads_record(const RecordType& kind) const {
    return !sellers_.empty() && is_kind_among<AuctionOpened, TaskAwarded, TaskClosed>(kind);
  }
  void observe(const Event& event) {
    if (std::ranges::none_of(sellers_, [&](const AgentRange& group) { return group.contains(event.agent); })) return;
    if (const auto* call = event.record->as<AuctionOpened>())
      for (const AuctionTask& task : call->tasks) first_calls_.try_emplace({event.agent, task.number}, event.time);
    if (const auto* closed = event.record->as<TaskClosed>()) first_calls_.erase({event.agent, closed->task});

    const auto* award = event.record->as<TaskAwarded>();
    const auto called = award ? first_calls_.find({event.agent, award->task}) : first_calls_.end();
    if (called == first_calls_.end()) return;

    // Concurrent searches count once.
    total_ += event.time - std::max(called->second, counted_until_);
    counted_until_ = event.time;
    first_calls_.erase(called);
  }
  Duration total() const { return total_; }

 private:
  std::vector<AgentRange> sellers_;
  std::map<std::pair<AgentId, std::uint64_t>, Time> first_calls_;  ///< It has the tasks that wait for an award.
  Time counted_until_{};
  Duration total_{};
};

class Prediction final : public Checker {
 public:
  struct Options {
    std::optional<Probability> error;
    static const ParamTable& params() {
      static const auto table = Params<Options>().add("error", &Options::error,
                                                      "maximum prediction error, as a share of the measured makespan; "
                                                      "by default a job may take ten times the prediction");
      return table;
    }
  };

  Prediction(const Options& options, const RunFacts& facts)
      : roster_(facts.roster),
        faults_(facts),
        jobs_(facts),
        tally_(facts, faults_),
        calls_(roster_, faults_),
        selling_(facts),
        error_(options.error) {}

  EventKinds interests() const override { return FaultTimeline::kInterests | jobs_->interests(); }
  bool reads_record(const RecordType& kind) const override {
    return jobs_.reads_record(kind) || CallTime::reads_record(kind) || selling_.reads_record(kind) ||
           is_kind_among<TaskStarted, TaskResumed, TaskFinished, TaskPreempted, TaskStopped, TaskCreated, TaskSettled,
                         JobStarted, JobFinished, PerformancePredicted, EstimateExceeded, JobAbandoned>(kind);
  }

  void observe(const Event& event) override {
    jobs_.observe(event);
    if (!FaultTimeline::kInterests.contains(event.kind)) return;
    const bool fault = faults_.observe(event);
    calls_.observe(event);
    if (fault) return;
    if (const auto* said = event.record->as<PerformancePredicted>();
        said && AgentExcuses(roster_).for_event(event.agent).is_permanent)
      known_.insert(said->job);
    if (AgentExcuses(roster_).for_event(event.agent).is_permanent || violation_) return;
    unforeseen_.observe(event);
    selling_.observe(event);
    if (const auto* abandoned = event.record->as<JobAbandoned>()) abandoned_.insert(abandoned->job);
    dispatch<TaskStarted, TaskResumed>(*event.record, [&](const auto&) { workers_.begin_task(event); });
    dispatch<TaskFinished, TaskPreempted, TaskStopped>(*event.record, [&](const auto&) { workers_.end_task(event); });
    dispatch<PerformancePredicted, TaskStarted, JobStarted, JobFinished>(
        *event.record, Overload{
                           [&](const PerformancePredicted& said) { on_predicted(event, said); },
                           [&](const TaskStarted& task) { begun_.insert(task.job); },
                           [&](const JobStarted& job) { on_started(event, job); },
                           [&](const JobFinished& job) { on_finished(event, job); },
                       });
  }

  Verdict conclude(const RunEnd& end) override {
    if (violation_) return violation_.verdict(finished_);
    if (finished_ == 0) return {false, "no job has ended, so nothing has been measured", 0};
    return {.detail = fmt::format("{} began; makespan off by {:.1f} % at most",
                                  counted(finished_, "job predicted before it", "jobs predicted before they"),
                                  static_cast<double>(worst_) / 10),
            .judged = finished_,
            .cases = cases(end.at)};
  }

 private:
  CaseCounts cases(Time end) const {
    const auto owed = [this](Time at, const WorkAccount::Visit& visit) { jobs_->account().each_promised(at, visit); };
    return {.held = finished_,
            .undecided = jobs_->account().count(end).open(),
            .unserved_since = workers_.any(end) ? kNever : tally_.unserved_since(owed, end)};
  }

  void on_predicted(const Event& event, const PerformancePredicted& said) {
    const bool first = known_.insert(said.job).second;
    if (first && begun_.contains(said.job))
      return fail(event, fmt::format("predicts {} when it is under way", job_name(roster_, said.job)));
    if (said.makespan < said.lower)
      return fail(event, fmt::format("expects {} to be done before it can be", job_name(roster_, said.job)));
    predicted_.insert({said.epoch, said.job});
    const auto [own, fresh] = first_.try_emplace(
        said.job, Expectation{said.makespan, event.time, event.agent, work_ + said.lower, unforeseen(event)});
    if (fresh) work_ += said.lower;
    if (own->second.root != event.agent) own->second.taken_over = std::min(own->second.taken_over, event.time);
  }

  void on_started(const Event& event, const JobStarted& job) {
    if (!predicted_.contains({job.epoch, job.job}))
      fail(event, fmt::format("begins {} without having said what it expects", job_name(roster_, job.job)));
  }

  void on_finished(const Event& event, const JobFinished& job) {
    if (abandoned_.erase(job.job) > 0) return;  // its makespan says nothing about its prediction
    finished_++;
    const auto said = first_.find(job.job);
    if (said == first_.end()) return;
    const Expectation& first = said->second;
    if (AgentExcuses(roster_).for_event(first.root, first.since) ||
        AgentExcuses(roster_).for_work(event.agent, {first.since, event.time}))
      return;

    const Duration expected = first.makespan, later_work = work_ - first.work_before;
    Duration taken = event.time - first.since;
    for (const Downtime& down : faults_.downtimes(first.root)) {
      const Time until = std::min({down.window.until, first.taken_over, event.time});
      taken -= std::max(Duration(), until - std::max(down.window.from, first.since));
    }
    if (taken.count() <= 0) return;
    const std::int64_t thousandths =
        std::abs((expected - taken).count()) / std::max<std::int64_t>(1, taken.count() / 1000);
    worst_ = std::max(worst_, thousandths);
    const bool off = error_
                         ? static_cast<double>(thousandths) > error_->value() * 1000
                         : (taken - later_work - (unforeseen(event) - first.unforeseen_before)) / kTimesMost > expected;
    if (off)
      fail(event, fmt::format("took {:.6f} s for {}, where {:.6f} s were expected", seconds(taken),
                              job_name(roster_, job.job), seconds(expected)));
  }

  Duration unforeseen(const Event& event) const {
    return unforeseen_.total() + calls_.total(event.time) + selling_.total();
  }

  void fail(const Event& event, const std::string& what) { violation_.note(roster_, event, what); }

  const Roster& roster_;
  FaultTimeline faults_;
  WorkView<JobWork> jobs_;
  DeadlineTally tally_;
  BusyWorkers workers_{faults_};
  CallTime calls_;
  SellingTime selling_;
  const std::optional<Probability> error_;
  struct Expectation {
    Duration makespan;
    Time since;  ///< when it was said, which is when the job began
    AgentId root;
    Duration work_before;  ///< `work_` with this job
    Duration unforeseen_before;
    Time taken_over = kNever;  ///< when another root first predicted the job
  };
  Duration work_{};                             ///< the sum of the lower bounds of all jobs so far
  std::map<std::uint64_t, Expectation> first_;  ///< by job
  std::set<std::pair<Epoch, std::uint64_t>> predicted_;
  UnforeseenTime unforeseen_;
  std::set<std::uint64_t> known_;
  std::set<std::uint64_t> begun_;
  std::set<std::uint64_t> abandoned_;
  std::uint64_t finished_ = 0;
  std::int64_t worst_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<Prediction>(
    {.name = "prediction",
     .family = "hierarchy",
     .summary = "a job's makespan is predicted before it starts",
     .about = "A case is a job that has ended. One that `on_failure` has stopped is no evidence. The default bound "
              "allows for all work of a dynamic job, for auctions, and for other jobs. "
              "The time in which the root that made the prediction was down does not count.",
     .traits = {.checker = {.property = PropertyKind::liveness, .searched = false}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

// Job stop: nothing computes for long for a job that is cancelled, has expired or is refused. With
// `on_failure: stop_job`, the first failed task stops its job too, unless a new root begins the job again.
//
// An execution is that of a task by an honest member, or that of a sold task by an honest bidder. A sale belongs to the
// task that its seller has started last and not sold yet. The bound counts from the stop, or from `heal_at` if that is
// later. It starts again when the stop can travel again: after the owner, the seller or the worker was down, or so many
// electors that there was no root. A job is undecided if the run ends before that bound while one of its tasks runs.
//
// It sees the whole run, because bidders belong to no hierarchy's instance, and can work for several.

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/dispatch_to.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/faults/fault_events.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/checkers/job_name.hpp"
#include "observers/ledgers/deadline_clock.hpp"
#include "observers/ledgers/hierarchy/electorate.hpp"
#include "observers/ledgers/hierarchy/policies.hpp"
#include "words/auction/events.hpp"
#include "words/auction/task_queued.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/stop_events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {
namespace {

class JobStop final : public Checker {
 public:
  struct Options {
    Duration within = std::chrono::seconds(10);
    static const ParamTable& params() {
      static const auto table = Params<Options>()
                                    .add("within", &Options::within,
                                         "time after the stop of a job in which all executions of its tasks must end")
                                    .derived();
      return table;
    }
  };

  JobStop(const Options& options, const RunFacts& facts)
      : roster_(facts.roster),
        estimate_(facts.estimate),
        faults_(facts),
        heal_at_(facts.heal_at),
        within_(options.within) {}

  EventKinds interests() const override { return FaultTimeline::kInterests; }
  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) ||
           is_kind_among<JobStopped, ProfileDeclared, TaskStarted, TaskResumed, TaskFinished, TaskPreempted,
                         TaskStopped, AuctionOpened, TaskQueued, TaskClosed, TaskBegun, TaskLeft, JobStarted,
                         TaskSettled, JobAccepted>(kind);
  }

  void observe(const Event& event) override {
    const FaultEffect effect = fault_effect(event);
    if (effect == FaultEffect::crashed || effect == FaultEffect::host_off) end_all(event.agent, event.time);
    if (faults_.observe(event) || event.kind != EventKind::emitted ||
        AgentExcuses(roster_).for_event(event.agent).is_permanent)
      return;

    if (const auto* stopped = event.record->as<JobStopped>()) stops_.try_emplace(stopped->job, event);
    if (event.record->as<ProfileDeclared>()) hierarchies_.insert(roster_.group_of(event.agent).agents.first);
    follow_failures(event);
    follow_tasks(event);
    follow_sales(event);
  }

  Verdict conclude(const RunEnd& end) override {
    for (auto next = running_.begin(); next != running_.end();)
      if (const AgentId worker = (next++)->first; AgentExcuses(roster_).for_event(worker).is_permanent)
        end_all(worker, end.at);
    for (const auto& [worker, executions] : running_)
      for (const auto& [key, execution] : executions) judge_unfinished(execution, end.at);
    return with_cases(worded_verdict(), cases());
  }

  Advisories advisories() const override {
    Advisories found;
    if (!undecided_.empty()) found.warn("unjudged_cases", undecided_text(), {{"cases", undecided_.size()}});
    return found;
  }

 private:
  Verdict worded_verdict() const {
    const std::uint64_t judged = stops_.size() - undecided_.size();
    if (violation_) return violation_.verdict(stops_.size());
    if (stops_.empty()) return {false, "no job was cancelled, expired or refused", 0};
    if (judged == 0) return {false, undecided_text(), 0};
    return {true,
            fmt::format("{} tasks ran for at most {} longer",
                        counted(judged, "job was stopped, and its", "jobs were stopped, and their"), rounded(longest_)),
            judged};
  }

  /// Identifies an execution: a task of a job, with kNobody as its seller, or a sale, with 0 as its job.
  using Key = std::tuple<AgentId, std::uint64_t, std::uint64_t>;
  using Sale = std::pair<AgentId, std::uint64_t>;
  struct Execution {
    std::uint64_t job;
    AgentId member;  ///< the worker itself, or the seller
    EventPlace since;
  };
  /// An open job that its first failure must stop.
  struct Stoppable {
    std::uint64_t term = 0;  ///< The latest term in which a root has begun it.
    bool has_failed = false;
  };
  struct Seller {
    Time at;
    std::deque<std::uint64_t> unsold;  ///< the jobs of the tasks that it has started at that time
  };

  /// A root can fail before anybody has heard of its stop, so the stop is final only once the owner has the report.
  void follow_failures(const Event& event) {
    const auto on_started = [&](const JobStarted& job) {
      if (!stops_failed_jobs(estimate_, roster_.group_of(event.agent))) return;
      Stoppable& known = stoppable_[job.job];
      if (job.epoch.term < known.term) return;
      if (known.has_failed) stops_.erase(job.job);
      known = {.term = job.epoch.term};
    };
    const auto on_settled = [&](const TaskSettled& task) {
      const auto job = task.completed ? stoppable_.end() : stoppable_.find(task.job);
      if (job != stoppable_.end() && task.epoch.term >= job->second.term && stops_.try_emplace(task.job, event).second)
        job->second.has_failed = true;
    };
    const auto on_accepted = [&](const JobAccepted& job) {
      if (stoppable_.erase(job.job) > 0 && job.failed > 0) stops_.insert_or_assign(job.job, event);
    };
    const auto on_stopped = [&](const JobStopped& job) { stoppable_.erase(job.job); };
    dispatch_to(*event.record, on_started, on_settled, on_accepted, on_stopped);
  }

  void follow_tasks(const Event& event) {
    dispatch<TaskStarted, TaskResumed>(*event.record, [&](const auto& task) {
      running_[event.agent].insert_or_assign({kNobody, task.job, task.task}, Execution{task.job, event.agent, event});
      Seller& seller = sellers_[event.agent];
      if (std::exchange(seller.at, event.time) != event.time) seller.unsold.clear();
      seller.unsold.push_back(task.job);
    });
    dispatch<TaskFinished, TaskPreempted, TaskStopped>(*event.record, [&](const auto& task) {
      end_execution(event, {kNobody, task.job, task.task});
    });
  }

  void follow_sales(const Event& event) {
    dispatch_to(
        *event.record,
        [&](const AuctionOpened& opened) {
          for (const AuctionTask& task : opened.tasks) note_sale(event, task.number);
        },
        [&](const TaskQueued& queued) { note_sale(event, queued.task); },
        [&](const TaskClosed& closed) { note_closed(event.agent, closed); },
        [&](const TaskBegun& begun) {
          if (const auto sale = sales_.find({begun.auctioneer, begun.task}); sale != sales_.end())
            running_[event.agent].insert_or_assign({begun.auctioneer, 0, begun.task},
                                                   Execution{sale->second, begun.auctioneer, event});
        },
        [&](const TaskLeft& left) {
          end_execution(event, {left.auctioneer, 0, left.task});
        });
  }

  void note_sale(const Event& event, std::uint64_t task) {
    const auto seller = sellers_.find(event.agent);
    if (seller == sellers_.end() || seller->second.unsold.empty()) return;
    std::deque<std::uint64_t>& unsold = seller->second.unsold;
    if (sales_.try_emplace({event.agent, task}, unsold.front()).second) unsold.pop_front();
  }

  /// A sale that has failed may be repeated under another number.
  void note_closed(AgentId seller, const TaskClosed& closed) {
    const auto sale = sales_.find({seller, closed.task});
    if (sale == sales_.end() || closed.withdrawn) return;
    if (closed.done) {
      sales_.erase(sale);
    } else {
      sellers_[seller].unsold.push_back(sale->second);
    }
  }

  void end_execution(const Event& event, const Key& key) {
    if (const auto execution = running_[event.agent].extract(key)) judge(execution.mapped(), event.time);
  }

  void end_all(AgentId worker, Time at) {
    if (const auto own = running_.extract(worker))
      for (const auto& [key, execution] : own.mapped())
        judge(execution, std::min(at, AgentExcuses(roster_).for_event(worker, kNever).period.from));
  }

  /// The periods in which too few electors of the member's group were up to have a root.
  std::vector<TimeWindow> rootless_periods(AgentId member) const {
    std::vector<TimeWindow> periods;
    const std::optional<Electorate> electors = Electorate::of(roster_.group_of(member), estimate_);
    if (!electors) return periods;
    for (const AgentId elector : electors->agents)
      for (const Downtime& downtime : faults_.downtimes(elector)) {
        const Time at = downtime.window.from;
        const Time enough = electors->enough_from([&](AgentId id) { return down_until(id, at); });
        if (enough > at) periods.push_back({at, enough});
      }
    return periods;
  }

  /// Returns the time from which no hierarchy could have a root again, or kNever if one can.
  Time all_rootless_since() const {
    Time latest = hierarchies_.empty() ? kNever : kStartOfRun;
    for (const AgentId member : hierarchies_) {
      Time since = kNever;
      for (const TimeWindow& period : rootless_periods(member))
        if (period.until == kNever) since = std::min(since, period.from);
      latest = std::max(latest, since);
    }
    return latest;
  }

  CaseCounts cases() const {
    CaseCounts counts{.undecided = undecided_.size(), .decided_at = undecided_until_};
    const Time rootless = all_rootless_since();
    for (const auto& [job, stop] : stops_) {
      if (undecided_.contains(job)) continue;
      if (stop.time >= rootless || excused_.contains(job)) {
        counts.excused++;
      } else {
        counts.held++;
      }
    }
    return counts;
  }

  /// Returns the end of the agent's downtime at that time, or the time itself if the agent is up.
  Time down_until(AgentId id, Time at) const {
    Time until = at;
    for (const Downtime& downtime : faults_.downtimes(id))
      if (downtime.window.contains(at)) until = std::max(until, downtime.window.until);
    return until;
  }

  /// Returns when the execution must have ended, or kNever if the stop can never reach it.
  Time deadline(const Execution& execution, const EventPlace& stop) const {
    std::vector<TimeWindow> interruptions = rootless_periods(execution.member);
    for (const AgentId id : {stop.agent, execution.since.agent, execution.member})
      for (const Downtime& downtime : faults_.downtimes(id)) {
        if (downtime.window.until <= stop.time) continue;
        const bool forgets_stop = id == stop.agent && downtime.work_kept != Downtime::WorkKept::all;
        interruptions.push_back({downtime.window.from, forgets_stop ? kNever : downtime.window.until});
      }

    std::ranges::sort(interruptions, {}, &TimeWindow::from);
    DeadlineClock bound(std::max(stop.time, heal_at_), within_);
    for (const TimeWindow& window : interruptions) bound.interrupt(window);

    const bool is_forgotten_sale =
        execution.member != execution.since.agent &&
        faults_.lost_state(execution.member, {execution.since.time, bound.due()}, StateOwner::protocol);
    const bool is_withheld = AgentExcuses(roster_).for_event(stop.agent, stop.time) ||
                             AgentExcuses(roster_).for_event(execution.member, stop.time) ||
                             AgentExcuses(roster_).for_work(execution.since.agent, {stop.time, bound.due()});
    return is_forgotten_sale || is_withheld ? kNever : bound.due();
  }

  void judge_unfinished(const Execution& execution, Time end) {
    const auto stop = stops_.find(execution.job);
    if (stop == stops_.end()) return;
    const Time due = deadline(execution, stop->second);
    if (due == kNever) excused_.insert(execution.job);
    if (due == kNever || due < end) return judge(execution, end);
    undecided_.insert(execution.job);
    undecided_until_ = std::max(undecided_until_, due);
  }

  std::string undecided_text() const {
    return fmt::format(
        "tasks of {} still ran at the end, and had until {:.6f} s to stop (`stop_after_work`, `stop_at`, `within`)",
        counted(undecided_.size(), "stopped job"), seconds(undecided_until_));
  }

  void judge(const Execution& execution, Time ended) {
    const auto known = stops_.find(execution.job);
    if (known == stops_.end()) return;
    const EventPlace& stop = known->second;
    const AgentId worker = execution.since.agent;
    longest_ = std::max(longest_, ended - stop.time);
    if (violation_ || ended <= stop.time + within_) return;

    const Time due = deadline(execution, stop);
    if (due == kNever) excused_.insert(execution.job);
    if (ended <= due) return;
    violation_.note(
        fmt::format("{} still worked for {} at {:.6f} s, although that job was stopped at {:.6f} s",
                    roster_.name(worker), job_name(roster_, execution.job), seconds(ended), seconds(stop.time)),
        {{worker, stop.agent}, {{"job", execution.job}}, {execution.since, stop}});
  }

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  FaultTimeline faults_;
  const Time heal_at_;
  const Duration within_;
  std::map<std::uint64_t, EventPlace> stops_;            ///< The stop of each job.
  std::map<AgentId, std::map<Key, Execution>> running_;  ///< The executions of each worker.
  std::map<std::uint64_t, Stoppable> stoppable_;
  std::map<AgentId, Seller> sellers_;
  std::map<Sale, std::uint64_t> sales_;  ///< The job of each sale.
  std::set<std::uint64_t> undecided_;    ///< The jobs that the end of the run leaves undecided.
  std::set<std::uint64_t> excused_;      ///< jobs whose stop cannot reach a worker
  std::set<AgentId> hierarchies_;        ///< The first member of each hierarchy.
  Time undecided_until_{};
  Duration longest_{};
  Violation violation_;
};

const bool registered = CheckerCatalog::add<JobStop>(
    {.name = "job_stop",
     .family = "hierarchy",
     .summary = "nothing computes for long for a job that is cancelled, expired, refused or stopped by a failure",
     .about = "A case is a job that is stopped while the hierarchy can still have a root. If the run ends within the "
              "bound while a task of the job runs, the job is not judged, and the run warns. "
              "The deadline starts again if the owner, the worker, the member that sold the task, or too many "
              "electors were down. After a partition or `isolate` it counts from `heal_at`. A task is excused if a "
              "member has forgotten that it sold it.",
     .traits = {.checker = {.property = PropertyKind::liveness},
                .idle_when_silent = true,
                .instance = {.part = JudgedPart::run}}});

}  // namespace
}  // namespace conclave

// Every task ends: a truthful auctioneer reports it done or failed, once, within the time that it has promised when it
// called for bids. That is a promise about its own timers and does not hang on the network. What is due after the end
// of the run is not judged. With `within`, a task must also be done that soon after its request or heal_at.
//
// Both times start again when an auctioneer comes back after being down. A task that it lost with its state is excused.
//
// Faults may make tasks fail, but must not leave the market unable to work. With `recovery`, a task that is requested
// that long after heal_at must therefore be done, unless its terms or other tasks explain why it is not.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/options/liveness_options.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/auction/no_auction_case.hpp"
#include "observers/checkers/auction_book.hpp"
#include "observers/checkers/busy_workers.hpp"
#include "observers/ledgers/auction/task_work.hpp"
#include "observers/ledgers/cancellations.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/auction/missed.hpp"
#include "words/auction/task_queued.hpp"

namespace conclave {
namespace {

class AuctionProgress final : public Checker, public EndDemand {
 public:
  struct Options {
    Probability done;
    std::optional<Duration> within;
    std::optional<Duration> recovery;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("done", &Options::done,
                   "share of the tasks that must be done; a task that still waits for a retry counts as not done")
              .add("within", &Options::within,
                   "time within which every task must be done, from its request or from `heal_at`")
              .add(kRecoveryOption, &Options::recovery,
                   "a task that is requested this long after `heal_at` must not fail for lack of working bidders, or "
                   "wait that long in an idle market",
                   {.least = Duration(1)});
      return table;
    }
  };
  AuctionProgress(const Options& options, const RunFacts& facts)
      : roster_(facts.roster),
        no_case_(facts),
        options_(options),
        recovered_at_(options.recovery ? facts.heal_at + *options.recovery : kNever),
        work_(facts),
        tally_(options.within || options.recovery ? facts : facts_for_own_bound(facts, "auction"), work_->timeline()),
        demand_(hold_open(facts, *this)) {}

  EventKinds interests() const override { return work_->interests(); }

  bool reads_record(const RecordType& kind) const override {
    return work_.reads_record(kind) ||
           is_kind_among<TaskBegun, TaskLeft, AuctionOpened, BidTaken, TaskQueued, TaskPutOff, TaskClosed>(kind);
  }

  void observe(const Event& event) override {
    work_.observe(event);
    if (event.kind != EventKind::emitted || AgentExcuses(roster_).for_event(event.agent).is_permanent) return;
    dispatch<TaskBegun>(*event.record, [&](const auto&) { workers_.begin_task(event); });
    dispatch<TaskLeft>(*event.record, [&](const TaskLeft& left) {
      workers_.end_task(event);
      if (const auto due = due_.find({left.auctioneer, left.task}); due != due_.end() && left.executed)
        due->second.is_executed = true;
    });
    if (const auto* opened = event.record->as<AuctionOpened>()) {
      for (const AuctionTask& task : opened->tasks) {
        Due& due = due_[{event.agent, task.number}];
        due.at = opened->deadline + opened->ends_within;
        due.called = event;
        if (task.calls && event.time >= recovered_at_) may_fail_.emplace(event.agent, task.number);
      }
    } else if (const auto* bid = event.record->as<BidTaken>()) {
      // A market that only repeats its calls gets bids too.
      if (!has_put_off_) workers_.note_activity(bid->bidder, event.time);
    } else if (const auto* queued = event.record->as<TaskQueued>()) {
      due_[{event.agent, queued->task}] = {.at = queued->called_by, .called = event, .put_off = event};
    } else if (const auto* later = event.record->as<TaskPutOff>()) {
      has_put_off_ = true;
      note_setback(event, later->task, later->setback);
      if (const auto due = due_.find({event.agent, later->task}); due != due_.end()) {
        due->second.at = std::max(due->second.at, later->again);
        due->second.put_off = event;
      }
    } else if (const auto* closed = event.record->as<TaskClosed>()) {
      note_setback(event, closed->task, closed->setback);
      if (closed->done) last_done_ = event.time;
      on_closed(event, *closed);
    }
  }

  Time latest_deadline(Time) const override {
    Time latest = kStartOfRun;
    for (const auto& [task, promise] : due_)
      if (const Time until = extended(promise.called, promise.at); until != kNever) latest = std::max(latest, until);
    return latest;
  }

  bool has_failed(Time) const override { return static_cast<bool>(violation_); }

  Advisories advisories() const override { return tally_.advisories(); }

  Verdict conclude(const RunEnd& end) override {
    std::uint64_t waiting = 0, excused = 0;
    for (const auto& [task, due] : due_) {
      const Time at = extended(due.called, due.at);
      if (at == kNever) {
        excused++;
      } else if (at < end.at && !end.interrupted) {
        fail(fmt::format("task {} of {} was neither done nor reported failed by {:.6f} s", task.second,
                         roster_.name(task.first), seconds(at)),
             {{task.first}, {{"task", task.second}}, {due.called}}, kUnfinishedWork, at);
      } else if (due.put_off) {
        waiting++;
        note_not_done(task, *due.put_off);
      }
    }
    const auto tasks = [this](Time at, const WorkAccount::Visit& visit) { work_->account().each_promised(at, visit); };
    if (!end.interrupted)
      tasks(end.at, [&](const WorkUnit& task) {
        if (task.state == WorkState::open) check_open_task(task, end.at);
        if (task.offered >= recovered_at_ && !violation_) check_recovery(task, end.at);
      });
    if (!workers_.any(end.at)) tally_.look_for_stop(tasks, end.at);
    CaseCounts cases = tally_.cases();
    if (!options_.within) cases.decided_at = kStartOfRun;  // each further call makes a new promise
    return cancellations_.mark(with_cases(worded_verdict(waiting, excused), cases));
  }

 private:
  Verdict worded_verdict(std::uint64_t waiting, std::uint64_t excused) const {
    const std::uint64_t judged = done_ + failed_ + waiting;
    if (violation_) return violation_.verdict(judged);
    if (judged == 0) return no_case_.verdict("no task has ended");
    if (static_cast<double>(done_) < options_.done.value() * static_cast<double>(judged))
      return {.holds = false,
              .detail = fmt::format("only {} of {} done", done_, counted(judged, "task was", "tasks were")),
              .judged = judged,
              .subject = first_not_done_,
              .kind = std::string(kFailedWork),
              .values = {{"work", kAuctionedWork}, {"count", judged - done_}}};
    std::string detail = fmt::format("{} done, {} reported failed", counted(done_, "task"), failed_);
    if (due_.size() > excused)
      detail += fmt::format("; {} not due before the end", counted(due_.size() - excused, "other is", "others are"));
    if (excused > 0)
      detail +=
          fmt::format("; {} auctioneer", counted(excused, "other was lost with its", "others were lost with their"));
    return {true, std::move(detail), judged};
  }

  /// The deadline of something that an auctioneer began in `since`, after its downtimes; kNever if it is excused.
  Time extended(const EventPlace& since, Time deadline, Time ended = kNever) const {
    const WorkUnit promise{.owner = since.agent, .offered = since.time, .started = since.time, .ended = ended};
    return work_deadline(promise, deadline - since.time, kStartOfRun, work_->timeline());
  }

  Time deadline(const WorkUnit& task) const {
    return options_.within ? tally_.deadline(task, *options_.within) : kNever;
  }

  void on_withdrawn(const TaskName& task, Time now) {
    const auto due = due_.extract(task);
    if (!due) return;
    tally_.add_excused();
    has_lost_result_ = has_lost_result_ || due.mapped().is_executed;
    cancellations_.add(!has_lost_result_ && workers_.any_lately(now, Cancellations::kIdleMax));
  }

  void on_closed(const Event& event, const TaskClosed& closed) {
    const TaskName task{event.agent, closed.task};
    if (closed.withdrawn) return on_withdrawn(task, event.time);
    const auto due = due_.find(task);
    if (due == due_.end())
      return violation_.note(
          fmt::format("task {} of {} has ended again, or was never called", closed.task, roster_.name(event.agent)),
          {{event.agent}, {{"task", closed.task}}, {event}});
    const Time at = extended(due->second.called, due->second.at, event.time);
    const WorkUnit& unit = work_->called().at(task);
    const bool is_late = event.time > std::min(at, deadline(unit));
    if (!closed.done && !is_late && AgentExcuses(roster_).for_work(event.agent, {unit.offered, event.time}))
      return tally_.add_excused(due_.erase(task));

    if (options_.within && !closed.done)
      tally_.add_violated();
    else
      tally_.add(unit, std::min(at, deadline(unit)), event.time, options_.within);
    if (event.time > at)
      fail(fmt::format("task {} of {} ended only at {:.6f} s, due at {:.6f} s", closed.task, roster_.name(event.agent),
                       seconds(event.time), seconds(at)),
           {{event.agent}, {{"task", closed.task}}, {due->second.called, event}}, kLateWork, at);
    if (options_.within) check_closed_task(event, closed);
    if (!closed.done) note_not_done(task, event);
    (closed.done ? done_ : failed_)++;
    due_.erase(due);
  }

  void check_closed_task(const Event& event, const TaskClosed& closed) {
    const WorkUnit& task = work_->called().at({event.agent, closed.task});
    const Time due = deadline(task);
    if (closed.done && event.time <= due) return;
    fail(fmt::format("task {} of {} {} {} after its request; it must be done within {}", closed.task,
                     roster_.name(event.agent), closed.done ? "was done" : "failed", rounded(event.time - task.offered),
                     rounded(*options_.within)),
         {{event.agent}, {{"task", closed.task}}, {task.event, event}}, closed.done ? kLateWork : kFailedWork, due);
  }

  /// The auctioneer's own timer can still end a task at the instant that it has promised.
  void count_open_task(WorkUnit task, Time end) {
    const auto promise = due_.find({task.owner, task.number});
    const Time promised = promise == due_.end() ? kNever : extended(promise->second.called, promise->second.at);
    if (promise == due_.end()) task.deferred = !lost_by_owner(task, work_->timeline(), end) && deadline(task) == kNever;
    tally_.add(task, std::min(deadline(task), promised == end ? end + Duration(1) : promised), end);
  }

  void check_open_task(const WorkUnit& task, Time end) {
    count_open_task(task, end);
    const Time due = deadline(task);
    if (violation_ || due > end) return;
    if (!task.taken_up) {
      const std::uint64_t request = work_->request_of({task.owner, task.number});
      return fail(fmt::format("request {} of {}, offered at {:.6f} s, was never taken up", request,
                              roster_.name(task.owner), seconds(task.offered)),
                  {{task.owner}, {{"request", request}}, {}}, kUnstartedWork, due);
    }
    const bool called = task.started != kNever;
    Subject about{{task.owner}, {{"task", task.number}}, {}};
    if (called) about.events.push_back(task.event);
    fail(fmt::format("task {} of {} was not done within {} of its request at {:.6f} s", task.number,
                     roster_.name(task.owner), rounded(*options_.within), seconds(task.offered)),
         std::move(about), called ? kUnfinishedWork : kUnstartedWork, due);
  }

  void note_setback(const Event& event, std::uint64_t task, const TaskSetback& setback) {
    using enum TaskSetback::Cause;
    const bool declined = setback.asked > setback.busy + setback.silent;
    if (event.time >= recovered_at_ &&
        (declined || setback.cause == infeasible || setback.cause == not_worth || setback.cause == lot_too_large))
      may_fail_.emplace(event.agent, task);
  }

  /// The task may have lost its bidders to other tasks, so it counts only if the market has completed none meanwhile.
  void check_recovery(const WorkUnit& task, Time end) {
    const bool failed = task.state == WorkState::failed && last_done_ < task.offered;
    const bool stuck = task.state == WorkState::open && std::max(last_done_, task.offered) + *options_.recovery <= end;
    if ((!failed && !stuck) || may_fail_.contains({task.owner, task.number}) || workers_.any(end) ||
        work_->timeline().was_down(task.owner, {task.offered, end}))
      return;

    const TimeWindow needed{task.offered - *options_.recovery,
                            failed ? task.ended : std::max(last_done_, task.offered) + *options_.recovery};
    for (const Group& group : roster_.groups())
      for (const AgentId id : group.agents)
        if (AgentExcuses(roster_).for_work(id, needed)) return;  // it can win every award, or reserve every bidder
    Subject about{{task.owner}, {{"task", task.number}}, {}};
    if (task.started != kNever) about.events.push_back(task.event);
    violation_.note(
        fmt::format("the market has not recovered: task {} of {} was requested {} after `heal_at`, and was never done",
                    task.number, roster_.name(task.owner), rounded(task.offered - recovered_at_ + *options_.recovery)),
        std::move(about));
  }

  void note_not_done(const TaskName& task, const EventPlace& said) {
    if (first_not_done_.events.empty()) first_not_done_ = {{task.first}, {{"task", task.second}}, {said}};
  }
  void fail(std::string what, Subject about, std::string_view kind, Time due) {
    NamedValues values{{"work", kAuctionedWork}};
    if (due != kNever) values.emplace_back("deadline_ns", due);
    violation_.note(std::move(what), std::move(about), kind, std::move(values));
  }

  struct Due {
    Time at;
    EventPlace called;
    std::optional<EventPlace> put_off;
    bool is_executed = false;
  };

  const Roster& roster_;
  const NoAuctionCase no_case_;
  const Options options_;
  const Time recovered_at_;
  WorkView<AuctionTaskWork> work_;
  DeadlineTally tally_;
  BusyWorkers workers_{work_->timeline()};
  std::map<TaskName, Due> due_;  ///< of tasks that have not ended
  std::set<TaskName> may_fail_;  ///< even after the recovery, because of their terms or their model calls
  Cancellations cancellations_;
  bool has_put_off_ = false;
  bool has_lost_result_ = false;  ///< a sale was still open, and was withdrawn, after a bidder had executed it
  Time last_done_ = kStartOfRun;
  std::uint64_t done_ = 0;
  std::uint64_t failed_ = 0;
  Subject first_not_done_;
  Violation violation_;
  Subscription demand_;
};

const bool registered = CheckerCatalog::add<AuctionProgress>(
    {.name = "auction_progress",
     .family = "auction",
     .summary = "every task is done or reported failed in time",
     .about =
         "A case is a task of an honest auctioneer. One that waits for a retry is undecided. A task must end, or be "
         "offered again, within the time that its call promises. Under `recovery`, a task is excused if bidders "
         "decline it or miss its terms, if it calls models, if its auctioneer goes down, or if any agent is Byzantine.",
     .traits = {.checker = {.property = PropertyKind::liveness, .search_options = "done: 0%, within: null"},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

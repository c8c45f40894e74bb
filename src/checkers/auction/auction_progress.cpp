// Every task ends: a truthful auctioneer reports it done or failed, once, within the time that it has promised when it
// called for bids. That is a promise about its own timers and does not hang on the network. What is due after the end
// of the run is not judged. With `within`, a task must also be done that soon after its request.
//
// Both times start again when an auctioneer comes back after being down. A task that it lost with its state is excused.

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "checkers/auction_book.hpp"
#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "observe/auction/offered_tasks.hpp"
#include "observe/fault_timeline.hpp"
#include "observe/offer_schedule.hpp"
#include "words/auction/missed.hpp"

namespace conclave {
namespace {

class AuctionProgress final : public Checker {
 public:
  struct Options {
    Probability done;
    std::optional<Duration> within;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("done", &Options::done,
                   "share of the tasks that must be done; a task that still waits for a retry counts as not done")
              .add("within", &Options::within, "time from its request within which every task must be done");
      return table;
    }
  };
  AuctionProgress(const Options& options, const RunFacts& facts)
      : roster_(facts.roster), options_(options), faults_(facts), offered_(facts), backlog_(facts) {}

  EventKinds interests() const override { return FaultTimeline::kInterests | OfferedTasks::kInterests; }

  void observe(const Event& event) override {
    if (faults_.observe(event) || !roster_.truthful(event.agent)) return;
    if (options_.within) offered_.observe(event);
    backlog_.observe(event);
    if (event.kind != EventKind::emitted) return;
    if (const auto* opened = event.record->as<AuctionOpened>()) {
      for (const AuctionTask& task : opened->tasks) {
        const TaskName name{event.agent, task.number};
        if (options_.within)
          offered_in_.try_emplace(name, offered_.request_of(event.agent, task.number).value_or(event));
        Due& due = due_[name];
        due.at = opened->deadline + opened->ends_within;
        due.called = event;
      }
    } else if (const auto* later = event.record->as<TaskPutOff>()) {
      if (const auto due = due_.find({event.agent, later->task}); due != due_.end()) {
        due->second.at = std::max(due->second.at, later->again);
        due->second.put_off = event;
      }
    } else if (const auto* closed = event.record->as<TaskClosed>()) {
      on_closed(event, *closed);
    }
  }

  Verdict conclude(const RunEnd& end) override {
    std::uint64_t waiting = 0, excused = 0;
    for (const auto& [task, due] : due_) {
      const Time at = extended(due.called, due.at);
      if (at == kNever) {
        excused++;
      } else if (at < end.at && !end.interrupted) {
        fail(fmt::format("task {} of {} was neither done nor reported failed by {:.6f} s", task.second,
                         roster_.name(task.first), seconds(at)),
             {{task.first}, {{"task", task.second}}, {due.called}});
      } else if (due.put_off) {
        waiting++;
        note_not_done(task, *due.put_off);
      }
    }
    if (options_.within && !end.interrupted) check_open_tasks(end.at);
    const std::uint64_t judged = done_ + failed_ + waiting;
    if (violation_) return violation_.verdict(judged);
    if (judged == 0) return {false, "no task has ended", 0};
    if (static_cast<double>(done_) < options_.done.value() * static_cast<double>(judged))
      return {false, fmt::format("only {} of {} tasks were done", done_, judged), judged, first_not_done_};
    std::string detail = fmt::format("{} tasks done, {} reported failed", done_, failed_);
    if (due_.size() > excused) detail += fmt::format("; {} others are not due before the end", due_.size() - excused);
    if (excused > 0) detail += fmt::format("; {} others were lost with their auctioneer", excused);
    return {true, std::move(detail), judged};
  }

 private:
  /// The deadline of something that an auctioneer began in `since`, after its downtimes; kNever if it is excused.
  Time extended(const EventPlace& since, Time deadline) const {
    const Duration allowed = deadline - since.time;
    for (const Downtime& downtime : faults_.downtimes(since.agent)) {
      if (downtime.window.until <= since.time || downtime.window.from > deadline) continue;
      if (downtime.window.until == kNever || downtime.state_lost) return kNever;
      deadline = std::max(deadline, downtime.window.until + allowed);
    }
    return deadline;
  }

  void on_closed(const Event& event, const TaskClosed& closed) {
    const TaskName task{event.agent, closed.task};
    const auto due = due_.find(task);
    if (due == due_.end())
      return fail(
          fmt::format("task {} of {} has ended again, or was never called", closed.task, roster_.name(event.agent)),
          {{event.agent}, {{"task", closed.task}}, {event}});
    if (const Time at = extended(due->second.called, due->second.at); event.time > at)
      fail(fmt::format("task {} of {} ended only at {:.6f} s, due at {:.6f} s", closed.task, roster_.name(event.agent),
                       seconds(event.time), seconds(at)),
           {{event.agent}, {{"task", closed.task}}, {due->second.called, event}});
    if (options_.within) check_closed_task(event, closed);
    if (!closed.done) note_not_done(task, event);
    (closed.done ? done_ : failed_)++;
    due_.erase(due);
  }

  /// The place of a task's request, with the time at which the workload offered it.
  EventPlace as_offered(std::uint64_t task, EventPlace request) const {
    if (offered_.request_of(request.agent, task))
      request.time =
          backlog_.schedule(request.agent).counts_from((task - 1) / offered_.lot(request.agent) + 1, request.time);
    return request;
  }

  void check_closed_task(const Event& event, const TaskClosed& closed) {
    const EventPlace& requested = offered_in_.at({event.agent, closed.task});
    const EventPlace offered = as_offered(closed.task, requested);
    if (closed.done && event.time <= extended(offered, offered.time + *options_.within)) return;
    fail(fmt::format("task {} of {} {} {} after its request; it must be done within {}", closed.task,
                     roster_.name(event.agent), closed.done ? "was done" : "failed", rounded(event.time - offered.time),
                     rounded(*options_.within)),
         {{event.agent}, {{"task", closed.task}}, {requested, event}});
  }

  void check_open_tasks(Time end) {
    const auto check = [&](const TaskName& task, const EventPlace& requested) {
      const EventPlace offered = as_offered(task.second, requested);
      if (extended(offered, offered.time + *options_.within) < end)
        fail(fmt::format("task {} of {} was not done within {} of its request at {:.6f} s", task.second,
                         roster_.name(task.first), rounded(*options_.within), seconds(offered.time)),
             {{task.first}, {{"task", task.second}}, {requested}});
    };
    for (const auto& [task, due] : due_) check(task, offered_in_.at(task));
    for (const auto& [auctioneer, workload] : offered_.workloads()) {
      const std::uint64_t lot = offered_.lot(auctioneer);
      for (const auto& [number, request] : workload.requests)
        if (const TaskName first{auctioneer, (number - 1) * lot + 1};
            !offered_in_.contains(first) && !faults_.down(auctioneer, request.time))
          check(first, request);
    }
    for (const AgentId id : AgentRange{agent(0), roster_.size()}) {
      if (!roster_.truthful(id) || roster_.group_of(id).protocol != "auctioneer") continue;
      if (const auto offer = backlog_.oldest(id, faults_, end); offer && offer->at + *options_.within < end)
        fail(fmt::format("request {} of {}, offered at {:.6f} s, was never taken up", offer->number, roster_.name(id),
                         seconds(offer->at)),
             {{id}, {{"request", offer->number}}, {}});
    }
  }

  void note_not_done(const TaskName& task, const EventPlace& said) {
    if (first_not_done_.events.empty()) first_not_done_ = {{task.first}, {{"task", task.second}}, {said}};
  }
  void fail(std::string what, Subject about) { violation_.note(std::move(what), std::move(about)); }

  struct Due {
    Time at;
    EventPlace called;
    std::optional<EventPlace> put_off;
  };

  const Roster& roster_;
  const Options options_;
  FaultTimeline faults_;
  OfferedTasks offered_;
  OfferBacklog backlog_;
  std::map<TaskName, EventPlace> offered_in_;  ///< the request, or the first call of a task without one
  std::map<TaskName, Due> due_;                ///< of tasks that have not ended
  std::uint64_t done_ = 0;
  std::uint64_t failed_ = 0;
  Subject first_not_done_;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<AuctionProgress>(
    {.name = "auction_progress",
     .family = "auction",
     .summary = "every task is done or reported failed in time",
     .traits = {.checker = {.property = PropertyKind::liveness, .search_options = "done: 0%, within: null"}}});

}  // namespace
}  // namespace conclave

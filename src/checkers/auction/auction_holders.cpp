// One holder at most: no two honest bidders hold the same task of an honest auctioneer, or of nobody (CBBA), in one
// instant, and a task that is reported done has been executed by who is said to have done it. Who is switched off holds
// nothing any more, whoever is given the task then: it cannot take its leave.

#include <fmt/core.h>

#include <map>
#include <set>

#include "checkers/auction_book.hpp"
#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"

namespace conclave {
namespace {

class AuctionHolders final : public Checker {
 public:
  AuctionHolders(const NoOptions&, const RunFacts& facts) : roster_(facts.roster) {}

  EventKinds interests() const override { return {EventKind::emitted, EventKind::stopped, EventKind::restarted}; }

  void observe(const Event& event) override {
    if (event.kind == EventKind::stopped) off_.insert(event.agent);
    if (event.kind == EventKind::restarted) off_.erase(event.agent);
    if (event.kind != EventKind::emitted || !roster_.honest(event.agent)) return;
    dispatch<TaskHeld, TaskLeft, TaskClosed>(
        *event.record, Overload{
                           [&](const TaskHeld& held) {
                             on_held(event, {held.auctioneer, held.task});
                           },
                           [&](const TaskLeft& left) {
                             const TaskName task{left.auctioneer, left.task};
                             if (const auto holder = holders_.find(task);
                                 holder != holders_.end() && holder->second == event.agent)
                               holders_.erase(holder);
                             if (left.executed) executed_.insert({task, event.agent});
                           },
                           [&](const TaskClosed& closed) {
                             if (closed.done) claimed_.push_back({{event.agent, closed.task}, closed.bidder, event});
                           },
                       });
  }

  Verdict conclude(const RunEnd&) override {
    for (const auto& [task, bidder, said] : claimed_)
      if (roster_.honest(bidder) && !executed_.contains({task, bidder}))
        fail(fmt::format("{} is reported done by {}, who has not executed it", text(task), roster_.name(bidder)),
             {{bidder, task.first}, {{"task", task.second}}, {said}});
    if (violation_) return violation_.verdict(held_);
    if (held_ == 0) return {false, "no bidder has ever held a task", 0};
    return {true, fmt::format("{} times a task was held, never by two at once", held_), held_};
  }

 private:
  void on_held(const Event& event, const TaskName& task) {
    if (task.first != kNobody && !roster_.honest(task.first)) return;
    held_++;
    const auto [holder, first] = holders_.try_emplace(task, event.agent);
    if (!first && off_.contains(holder->second)) {
      holder->second = event.agent;
    } else if (!first) {
      fail(fmt::format("at {:.6f} s {} holds {}, which {} still holds", seconds(event.time), roster_.name(event.agent),
                       text(task), roster_.name(holder->second)),
           {{event.agent, holder->second}, {{"task", task.second}}, {event}});
    }
  }

  std::string text(const TaskName& task) const {
    return task.first == kNobody ? fmt::format("task {}", task.second)
                                 : fmt::format("task {} of {}", task.second, roster_.name(task.first));
  }
  void fail(std::string what, Subject about) { violation_.note(std::move(what), std::move(about)); }

  struct Claim {
    TaskName task;
    AgentId bidder;  ///< who is said to have done it
    EventPlace said;
  };

  const Roster& roster_;
  std::map<TaskName, AgentId> holders_;
  std::set<AgentId> off_;  ///< whose host is switched off
  std::set<std::pair<TaskName, AgentId>> executed_;
  std::vector<Claim> claimed_;
  std::uint64_t held_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<AuctionHolders>(
    {.name = "auction_holders", .family = "auction", .summary = "no task is held by two bidders at once"});

}  // namespace
}  // namespace conclave

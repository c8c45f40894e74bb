// One holder at most: no two truthful bidders hold the same task of a truthful auctioneer, or of nobody (CBBA), in one
// instant, and a task that is reported done has been executed by who is said to have done it. A bidder that is down, or
// has lost its state, holds nothing any more, whoever is given the task then: it cannot take its leave. A slow bidder
// reports the end of its contract late, so for it the agreed end counts.

#include <fmt/core.h>

#include <map>
#include <set>

#include "checkers/auction_book.hpp"
#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/fault_timeline.hpp"
#include "words/auction/messages.hpp"

namespace conclave {
namespace {

class AuctionHolders final : public Checker {
 public:
  AuctionHolders(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), faults_(facts.roster) {}

  EventKinds interests() const override {
    for (const AgentId agent : AgentRange{AgentId{0}, roster_.size()})
      if (may_lag(agent)) return FaultTimeline::kInterests | EventKinds{EventKind::sent};
    return FaultTimeline::kInterests;
  }

  void observe(const Event& event) override {
    if (event.kind == EventKind::sent) return on_sent(event);
    if (faults_.observe(event)) return;
    if (!roster_.truthful(event.agent)) return void(byzantine_held_ += event.record->as<TaskHeld>() != nullptr);
    dispatch<TaskHeld, TaskLeft, TaskClosed>(
        *event.record, Overload{
                           [&](const TaskHeld& held) {
                             on_held(event, {held.auctioneer, held.task});
                           },
                           [&](const TaskLeft& left) {
                             const TaskName task{left.auctioneer, left.task};
                             if (const auto holder = holders_.find(task);
                                 holder != holders_.end() && holder->second.agent == event.agent)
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
      if (roster_.truthful(bidder) && !executed_.contains({task, bidder}))
        fail(fmt::format("{} is reported done by {}, who has not executed it", text(task), roster_.name(bidder)),
             {{bidder, task.first}, {{"task", task.second}}, {said}});
    if (violation_) return violation_.verdict(held_);
    if (held_ == 0 && byzantine_held_ > 0)
      return {true, fmt::format("{} times a task was held, only by Byzantine bidders", byzantine_held_),
              byzantine_held_};
    if (held_ == 0) return {false, "no bidder has ever held a task", 0};
    return {true, fmt::format("{} times a task was held, never by two at once", held_), held_};
  }

 private:
  bool may_lag(AgentId agent) const {
    return roster_.truthful(agent) && roster_.fault_class(agent) == FaultClass::benign;
  }

  void on_sent(const Event& event) {
    if (!event.record || !may_lag(event.peer)) return;
    const auto note_end = [&](const auto& message) {
      Time& end = contract_ends_[{{event.agent, message.task}, event.peer}];
      end = std::max(end, message.until);
    };
    dispatch<ContractStart, Award>(event.record->innermost(), note_end);
  }

  bool contract_ended(const TaskName& task, AgentId bidder, Time now) const {
    const auto end = contract_ends_.find({task, bidder});
    return end != contract_ends_.end() && end->second > Time() && end->second <= now;
  }

  void on_held(const Event& event, const TaskName& task) {
    if (task.first != kNobody && !roster_.truthful(task.first)) return;
    held_++;
    if (contract_ended(task, event.agent, event.time)) return;
    const auto [holder, first] = holders_.try_emplace(task, event);
    if (first) return;
    const EventPlace earlier = holder->second;
    if (faults_.down(earlier.agent, event.time) || faults_.lost_state(earlier.agent, {earlier.time, kNever}) ||
        contract_ended(task, earlier.agent, event.time)) {
      holder->second = event;
      return;
    }
    fail(fmt::format("at {:.6f} s {} holds {}, which {} still holds", seconds(event.time), roster_.name(event.agent),
                     text(task), roster_.name(earlier.agent)),
         {{event.agent, earlier.agent}, {{"task", task.second}}, {earlier, event}});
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
  FaultTimeline faults_;
  std::map<TaskName, EventPlace> holders_;
  std::map<std::pair<TaskName, AgentId>, Time> contract_ends_;  ///< only of bidders with benign faults
  std::set<std::pair<TaskName, AgentId>> executed_;
  std::vector<Claim> claimed_;
  std::uint64_t held_ = 0;
  std::uint64_t byzantine_held_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<AuctionHolders>(
    {.name = "auction_holders", .family = "auction", .summary = "no task is held by two bidders at once"});

}  // namespace
}  // namespace conclave

// One holder at most: no two truthful bidders hold the same task of a truthful auctioneer, or of nobody (CBBA), in one
// instant, and a task that is reported done has been executed by who is said to have done it. A benign fault excuses
// only the delay that it caused. A stalled bidder cannot release a task, so its holding does not count until it has
// caught up. A holding that begins in a slowed step also ends late, so that much of its end does not count. A bidder
// that has lost its state holds nothing.
//
// Nor does a `bidder`, or a variant of it, hold more tasks than its `capacity`.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/containers/packed_table.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/auction/no_auction_case.hpp"
#include "observers/checkers/auction_book.hpp"
#include "observers/ledgers/packed_place.hpp"
#include "observers/ledgers/stall_timeline.hpp"

namespace conclave {
namespace {

class AuctionHolders final : public Checker {
 public:
  AuctionHolders(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), no_case_(facts), stalls_(facts) {
    for (const Group& group : roster_.groups()) {
      const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
      if (!protocol || !protocol->built_in) continue;  // a user's option of that name may mean something else
      const Value* options = facts.estimate.options(group.name, group.protocol);
      const auto capacity = option_in<std::uint32_t>(options, "capacity");
      if (!capacity) continue;
      const Value* members = options->find("members");
      for (const AgentId id : group.agents) {
        const std::size_t rank = group.agents.rank(id);
        const Value* own = members && rank < members->items.size() ? &members->items[rank] : nullptr;
        loads_[id].capacity = option_in<std::uint32_t>(own, "capacity").value_or(*capacity);
      }
    }
  }

  EventKinds interests() const override { return stalls_.interests(); }

  bool reads_record(const RecordType& kind) const override {
    return stalls_.reads_record(kind) || is_kind_among<TaskHeld, TaskLeft, TaskClosed>(kind);
  }

  void observe(const Event& event) override {
    if (loses_state_in(event, roster_, StateOwner::protocol))
      for (auto next = open_.begin(); next != open_.end();) release(TaskName((next++)->first), event);
    if (stalls_.observe(event)) return;
    if (!roster_.truthful(event.agent)) return void(byzantine_held_ += event.record->as<TaskHeld>() != nullptr);
    dispatch<TaskHeld, TaskLeft, TaskClosed>(*event.record, Overload{
                                                                [&](const TaskHeld& held) {
                                                                  on_held(event, {held.auctioneer, held.task});
                                                                },
                                                                [&](const TaskLeft& left) {
                                                                  const TaskName task{left.auctioneer, left.task};
                                                                  release(task, event);
                                                                  if (left.executed) note_execution(task, event.agent);
                                                                },
                                                                [&](const TaskClosed& closed) {
                                                                  const TaskName task{event.agent, closed.task};
                                                                  if (closed.done && !has_executed(task, closed.bidder))
                                                                    claimed_.push_back({task, closed.bidder, event});
                                                                },
                                                            });
  }

  Verdict conclude(const RunEnd& end) override {
    stalls_.finish(end.at);
    for (const Overlap& overlap : overlaps_) judge(overlap, end.at);
    for (const auto& [task, bidder, said] : claimed_)
      if (roster_.truthful_at(bidder, said.time) && !has_executed(task, bidder))
        fail(fmt::format("{} is reported done by {}, who has not executed it", text(task), roster_.name(bidder)),
             {{bidder, task.first}, {{"task", task.second}}, {said}});
    if (violation_) return violation_.verdict(held_);
    if (held_ == 0 && byzantine_held_ > 0)
      return with_cases(
          {true, fmt::format("{} a task was held, only by Byzantine bidders", counted(byzantine_held_, "time")),
           byzantine_held_},
          {.excused = byzantine_held_});
    if (held_ == 0) return no_case_.verdict("no bidder has ever held a task");
    return {true, fmt::format("{} a task was held, never by two at once", counted(held_, "time")), held_};
  }

 private:
  struct Holding {
    PackedPlace held;
    Duration slowdown;  ///< of the step that began it
    Time left = kNever;
  };
  struct Load {
    std::uint32_t capacity = 0;
    std::uint32_t tasks = 0;
  };
  /// A holding that began while another one lasted. Both are indices into `holdings_`.
  struct Overlap {
    TaskName task;
    std::size_t earlier;
    std::size_t later;
  };

  void on_held(const Event& event, const TaskName& task) {
    if (task.first != kNobody && !roster_.truthful(task.first)) return;
    held_++;
    if (const auto load = loads_.find(event.agent);
        load != loads_.end() && ++load->second.tasks > load->second.capacity && task.first != kNobody)
      fail(fmt::format("at {:.6f} s {} holds {}, but its `capacity` is {}", seconds(event.time),
                       roster_.name(event.agent), counted(load->second.tasks, "task"), load->second.capacity),
           {{event.agent}, {{"task", task.second}}, {event}});
    std::vector<std::size_t>& open = open_[task];
    for (const std::size_t earlier : open) overlaps_.push_back({task, earlier, holdings_.size()});
    open.push_back(holdings_.size());
    holdings_.push_back({PackedPlace(event), stalls_.slowdown(event)});
  }

  void release(const TaskName& task, const Event& event) {
    const auto open = open_.find(task);
    if (open == open_.end()) return;
    const auto released = std::erase_if(open->second, [&](std::size_t number) {
      Holding& holding = *holdings_.find(number);
      const bool own = holding.held.place().agent == event.agent;
      if (own) holding.left = event.time;
      return own;
    });
    if (const auto load = loads_.find(event.agent); load != loads_.end())
      load->second.tasks -= static_cast<std::uint32_t>(released);
    if (open->second.empty()) open_.erase(open);
  }

  void note_execution(const TaskName& task, AgentId bidder) {
    if (*first_executor_[task.first].insert(task.second, index(bidder)).first != index(bidder))
      other_executors_.insert({task, bidder});
  }
  bool has_executed(const TaskName& task, AgentId bidder) {
    return first_executor_[task.first].get(task.second) == index(bidder) || other_executors_.contains({task, bidder});
  }

  /// Fails if there is an instant at which both holdings count.
  void judge(const Overlap& overlap, Time end) {
    const Holding earlier = *holdings_.get(overlap.earlier), later = *holdings_.get(overlap.later);
    const EventPlace first = earlier.held.place(), second = later.held.place();
    const Time honest_until = std::min(roster_.byzantine_since(first.agent), roster_.byzantine_since(second.agent));
    const Time last = std::min({earlier.left, later.left, end, honest_until - Duration(1)});
    Time at = second.time;
    for (Time before = kNever; at != before && at <= last;) {
      before = at;
      at = stalls_.next_on_time(second.agent, stalls_.next_on_time(first.agent, at));
    }
    const auto only_late = [&](const Holding& holding) {
      return stalls_.time_unstalled(holding.held.place().agent, {at, std::min(holding.left, end)}) < holding.slowdown;
    };
    if (at > last || only_late(earlier) || only_late(later)) return;
    fail(fmt::format("at {:.6f} s {} holds {}, which {} still holds", seconds(at), roster_.name(second.agent),
                     text(overlap.task), roster_.name(first.agent)),
         {{second.agent, first.agent}, {{"task", overlap.task.second}}, {first, second}});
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
  const NoAuctionCase no_case_;
  StallTimeline stalls_;
  PackedTable<Holding> holdings_;
  std::map<TaskName, std::vector<std::size_t>> open_;  ///< the holdings that have not ended
  std::vector<Overlap> overlaps_;
  std::map<AgentId, Load> loads_;                                 ///< of the bidders that have a capacity
  std::map<AgentId, PackedTable<std::uint64_t>> first_executor_;  ///< by auctioneer and task
  std::set<std::pair<TaskName, AgentId>> other_executors_;
  std::vector<Claim> claimed_;  ///< before any such execution
  std::uint64_t held_ = 0;
  std::uint64_t byzantine_held_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<AuctionHolders>(
    {.name = "auction_holders",
     .family = "auction",
     .summary = "no task is held by two bidders at once",
     .about = "A case is a task that an honest bidder begins to hold. No `bidder` may exceed its `capacity`, and a "
              "task that is reported done must have been executed by that bidder. "
              "A bidder does not count as holding its task while it is down, is delayed by `slow`, or works off the "
              "inputs that waited meanwhile. A bidder that took its task in a slowed step may release it later by "
              "that delay.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave

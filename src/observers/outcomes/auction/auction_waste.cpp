#include "observers/outcomes/auction/auction_waste.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "core/dispatch_to.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_account.hpp"
#include "words/auction/ability.hpp"
#include "words/auction/missed.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

Duration time_for(double operations, double speed) {
  return Duration(static_cast<std::int64_t>(operations / speed * 1e9));
}

}  // namespace

bool AuctionWaste::reads_record(const RecordType& kind) {
  return is_kind_among<AuctionOpened, TaskAwarded, TaskHeld, TaskBegun, TaskLeft, TaskClosed, TaskPutOff>(kind) ||
         is_kind_among<BidderAbility, Accused>(kind);
}

void AuctionWaste::observe(const Event& event) {
  dispatch_to(
      *event.record,
      [&](const AuctionOpened& opened) {
        for (const AuctionTask& task : opened.tasks)
          tasks_.try_emplace({event.agent, task.number}, Task{.called = event.time, .operations = task.operations});
      },
      [&](const TaskAwarded& awarded) {
        Task* task = find(event.agent, awarded.task);
        if (!task) return;
        const AgentId previous = std::exchange(task->latest_winner, awarded.bidder);
        fallback_awards_ += previous != kNobody && previous != awarded.bidder;
      },
      [&](const TaskHeld& held) {
        if (held.auctioneer != kNobody) machines_[event.agent].has_held = true;
      },
      [&](const TaskBegun& begun) { on_begun(event, begun); }, [&](const TaskLeft& left) { on_left(event, left); },
      [&](const TaskClosed& closed) { on_closed(event, closed); }, [&](const TaskPutOff&) { repeated_calls_++; },
      [&](const BidderAbility& ability) {
        double& speed = machines_[event.agent].speed;
        speed = std::max(speed, static_cast<double>(ability.performance));
        fastest_ = std::max(fastest_, speed);
      },
      [&](const Accused& accusation) { accusations_ += machines_.contains(accusation.accused); });
}

AuctionWaste::Task* AuctionWaste::find(AgentId auctioneer, std::uint64_t task) {
  const auto found = tasks_.find({auctioneer, task});
  return found == tasks_.end() ? nullptr : &found->second;
}

void AuctionWaste::on_begun(const Event& event, const TaskBegun& begun) {
  Task* task = find(begun.auctioneer, begun.task);
  if (!task) return;
  task->executions.push_back({event.agent, event.time});
  Machine& machine = machines_[event.agent];
  machine.set_running(machine.running + 1, event.time);
}

void AuctionWaste::on_left(const Event& event, const TaskLeft& left) {
  Task* task = find(left.auctioneer, left.task);
  if (!task) return;
  for (Execution& execution : task->executions) {
    if (execution.bidder != event.agent || execution.ended != kNever) continue;
    end_execution(execution, event.time);

    if (!left.executed || event.time == execution.begun) continue;
    double& speed = machines_[event.agent].speed;
    speed = std::max(speed, static_cast<double>(task->operations) / seconds(event.time - execution.begun));
    fastest_ = std::max(fastest_, speed);
  }
}

void AuctionWaste::end_execution(Execution& execution, Time now) {
  execution.ended = now;
  Machine& machine = machines_[execution.bidder];
  machine.set_running(machine.running - 1, now);
}

void AuctionWaste::on_closed(const Event& event, const TaskClosed& closed) {
  auto entry = tasks_.extract({event.agent, closed.task});
  if (!entry) return;

  Task& task = entry.mapped();
  const bool computed = closed.done && !task.executions.empty() && task.executions.back().bidder == closed.bidder &&
                        task.executions.back().ended != kNever;
  for (Execution& execution : task.executions)
    if (execution.ended == kNever) end_execution(execution, event.time);
  if (!computed) return;

  first_call_ = std::min(first_call_, task.called);
  last_done_ = event.time;
  subcontracted_ = subcontracted_ || served_by(roster_->group_of(event.agent)) != kAuctionedWork;
  operations_ += static_cast<double>(task.operations);

  const auto later = critical_.lower_bound(task.called);
  if (later != critical_.end() && later->second >= task.operations) return;
  const auto own = critical_.insert_or_assign(task.called, task.operations).first;
  while (own != critical_.begin() && std::prev(own)->second <= task.operations) critical_.erase(std::prev(own));
}

AuctionWaste::Unpaid AuctionWaste::unpaid(Time end) const {
  Unpaid all;
  for (auto& [name, attempts] : executions_->by_task(end)) {
    const auto known = work_->called().find({agent(static_cast<std::uint32_t>(name.first)), name.second});
    if (known == work_->called().end()) continue;

    const WorkUnit& task = known->second;
    all.repeated += attempts.size() - 1;
    all.finished_twice += std::ranges::count(attempts, true, &TaskExecutions::Attempt::finished) > 1;

    if (task.state == WorkState::open && !lost_by_owner(task, work_->timeline(), end)) attempts.pop_back();
    bool paid = false;
    for (const TaskExecutions::Attempt& each : attempts) {
      if (each.finished && each.member == task.peer && !std::exchange(paid, true)) continue;
      all.executions++;
      all.time += each.busy;
      all.phantoms += each.finished && (task.state == WorkState::completed || task.state == WorkState::failed);
    }
  }
  return all;
}

/// The lower bound if all tasks had been called at once.
Duration AuctionWaste::work_bound() const {
  if (fastest_ == 0 || critical_.empty()) return {};
  double capacity = 0;
  for (const auto& [bidder, machine] : machines_) capacity += machine.speed * std::max(machine.cores, machine.running);
  const auto largest = static_cast<double>(critical_.begin()->second);
  return std::max(time_for(operations_, capacity), time_for(largest, fastest_));
}

/// No task ends before the fastest machine could compute it, and all machines together must compute all tasks.
Duration AuctionWaste::lower_bound() const {
  if (fastest_ == 0) return {};
  Duration bound = work_bound();
  for (const auto& [called, operations] : critical_)
    bound = std::max(bound, called - first_call_ + time_for(static_cast<double>(operations), fastest_));
  return bound;
}

OrderedJson AuctionWaste::value(Time end) const {
  const Unpaid lost = unpaid(end);
  OrderedJson out{{"accusations", accusations_},
                  {"repeated_calls", repeated_calls_},
                  {"fallback_awards", fallback_awards_},
                  {"repeated_executions", lost.repeated},
                  {"unpaid_executions", lost.executions},
                  {"unpaid_ns", lost.time.count()},
                  {"idle_bidders", std::count_if(machines_.begin(), machines_.end(),
                                                 [](const auto& bidder) { return !bidder.second.has_held; })}};

  if (first_call_ == kNever) return out;
  out["makespan_ns"] = (last_done_ - first_call_).count();
  out["makespan_lower_bound_ns"] = lower_bound().count();
  out["work_lower_bound_ns"] = work_bound().count();
  return out;
}

void AuctionWaste::add_figures(SummaryFigures& figures, Time end) const {
  const Unpaid lost = unpaid(end);
  if (lost.phantoms > 0) figures.add_key(counted(lost.phantoms, "result") + " rejected or lost");

  if (first_call_ != kNever) {
    // Subcontracted tasks have their jobs' makespans, and this one includes the idle time between jobs.
    std::string makespan =
        fmt::format("{} {}, lower bound {}", subcontracted_ ? "first call to last result" : "makespan",
                    rounded(last_done_ - first_call_), rounded(lower_bound()));
    // Such calls wait for earlier results, so they can follow a slow schedule and make it look optimal.
    if (subcontracted_ && work_bound() < lower_bound())
      makespan += fmt::format(", or {} if all tasks were called at once", rounded(work_bound()));
    figures.add(makespan, subcontracted_ ? "" : makespan);
  }

  const auto add = [&](std::uint64_t count, std::string_view noun, const std::string& more = {}) {
    if (count > 0) figures.add_key(counted(count, noun) + more);
  };
  add(accusations_, "accusation");
  add(fallback_awards_, "award", " to the next bidder");
  add(lost.repeated, "repeated execution");
  add(lost.executions, "unpaid execution",
      lost.time > Duration::zero() ? fmt::format(" ({})", rounded(lost.time)) : "");
}

}  // namespace conclave

#include "observers/outcomes/auction/reservation_waits.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/dispatch_to.hpp"
#include "core/estimate.hpp"
#include "core/groups/group_stack.hpp"
#include "core/roster.hpp"
#include "words/auction/missed.hpp"
#include "words/auction/task_queued.hpp"

namespace conclave {

namespace {

/// True if contracts leave at least a quarter of the busy bidders unexplained.
bool are_reserved_by_bids(std::uint64_t busy, std::uint64_t contracts) {
  return busy > 0 && 4 * contracts <= 3 * busy;
}

bool declares_bid_window(std::string_view protocol) {
  const ComponentInfo* info = find_component(ProtocolKind::kName, protocol);
  return info && std::ranges::count(info->params->params(), "bid_window", &ParamTable::Param::name) > 0;
}

/// Returns the options of the group's protocol that has a bid window, which a layer may embed. Returns null if there is
/// none.
const Value* bidding_options(const NetworkEstimate& estimate, const Group& group) {
  if (declares_bid_window(group.protocol)) return estimate.options(group.name, group.protocol);
  for (const ComponentInfo& layer : all_components())
    if (const Value* options = layer.kind == LayerKind::kName ? estimate.options(group.name, layer.name) : nullptr)
      for (const Value::Entry& embedded : options->entries)
        if (embedded.value.is_map() && declares_bid_window(embedded.key)) return &embedded.value;
  return nullptr;
}

}  // namespace

ReservationWaits::ReservationWaits(const RunFacts& facts) {
  for (const Group& group : facts.roster.groups()) {
    const Value* options = bidding_options(facts.estimate, group);
    if (!options || option_in<Duration>(options, "shortest_window")) continue;
    if (option_in<bool>(options, "close_early") != true) waits_whole_window_ = true;
  }
}

bool ReservationWaits::reads_record(const RecordType& kind) {
  return is_kind_among<AuctionOpened, TaskClosed, TaskQueued, TaskPutOff, TaskAwarded, ContractEnded>(kind);
}

void ReservationWaits::observe(const Event& event) {
  advance(event.time);

  const auto task_of = [&](std::uint64_t number) -> OpenTask& { return tasks_[{event.agent, number}]; };
  const auto on_opened = [&](const AuctionOpened& opened) {
    for (const AuctionTask& each : opened.tasks) {
      OpenTask& task = task_of(each.number);
      set_waiting(task, false);
      task = {event.time, opened.deadline, contracts_, task.blocked_in_a_row};
    }
  };
  const auto on_closed = [&](const TaskClosed& closed) {
    if (!closed.done && !closed.withdrawn) on_setback(event.time, task_of(closed.task), closed.setback);
    set_waiting(task_of(closed.task), false);
    tasks_.erase({event.agent, closed.task});
  };

  dispatch_to(
      *event.record, on_opened, on_closed, [&](const TaskQueued& queued) { set_waiting(task_of(queued.task), true); },
      [&](const TaskPutOff& later) { on_setback(event.time, task_of(later.task), later.setback); },
      [&](const TaskAwarded&) { contracts_++; }, [&](const ContractEnded&) { contracts_ -= contracts_ > 0; });
}

void ReservationWaits::advance(Time now) {
  if (now == now_) return;
  const double elapsed_s = seconds(now - std::exchange(now_, now));
  open_s_ += elapsed_s * static_cast<double>(tasks_.size());
  if (are_reserved_by_bids(busy_, contracts_)) blocked_s_ += elapsed_s * static_cast<double>(waiting_);
}

void ReservationWaits::set_waiting(OpenTask& task, bool waits) {
  waiting_ += waits;
  waiting_ -= std::exchange(task.waits, waits);
}

void ReservationWaits::on_setback(Time now, OpenTask& task, const TaskSetback& setback) {
  const bool blocked = are_reserved_by_bids(setback.busy, std::max(task.contracts, contracts_));
  busy_ = blocked ? setback.busy : 0;
  set_waiting(task, setback.busy > 0);
  task.blocked_in_a_row = blocked ? task.blocked_in_a_row + 1 : 0;
  if (!blocked) return;

  blocked_s_ += seconds(now - task.called);
  blocked_calls_++;
  full_windows_ += now >= task.deadline;
  most_in_a_row_ = std::max(most_in_a_row_, task.blocked_in_a_row);
}

std::vector<Advisory> ReservationWaits::notes() const {
  constexpr double kShareLeast = 0.25;
  if (blocked_s_ <= kShareLeast * open_s_) return {};

  const double share = blocked_s_ / open_s_;
  const std::string_view reason =
      waits_whole_window_ ? "for a whole `bid_window` (`close_early`)" : "while answers were slow or missing";
  return {{"reserved_bidders",
           fmt::format("tasks spent {:.0f}% of their time waiting for idle bidders that other auctions had reserved {}"
                       "; raise the bidders' `capacity`, call fewer of them with `invite`, or use "
                       "`mechanism: confirmed_contract_net`",
                       100 * share, 2 * full_windows_ > blocked_calls_ ? reason : "until their awards"),
           {{"calls", blocked_calls_},
            {"most_in_a_row", most_in_a_row_},
            {"share", share},
            {"bottleneck", "the reservation of bidders by binding bids"}}}};
}

}  // namespace conclave

// Tasks that move before they start: back to a manager that has an idle worker for them (rebalancer.hpp), and between
// the leaders of teams (exchange.hpp).

#include <algorithm>
#include <utility>
#include <vector>

#include "core/dispatch_to.hpp"
#include "protocols/hierarchy/member/detail/task_flow.hpp"
#include "protocols/hierarchy/team/load.hpp"
#include "protocols/hierarchy/team/speculation.hpp"
#include "words/hierarchy/move_note.hpp"

namespace conclave {

void TaskFlow::rebalance(const View& view, Outbox& out) {
  if (options_.speculate && (!place_.in_teams() || leads_team(place_.nodes())))
    start_speculative_copies(team_, view, place_.epoch(), out);
  report_load(out);

  if (team_.subordinates().empty() || (is_root() && place_.new_term())) return;
  if (pass_on_own_tasks(view, out)) assign_tasks(view, out);
  if (team_.window_dispatcher().take_stranded() && !is_root()) return_untried(view, team_.tasks().take_hopeless(), out);
  team_.rebalancer().balance(view, place_.epoch(), out);

  if (!exchange_.has_peers()) return;
  exchange_.on_beat(team_.rebalancer().has_waiting(), place_.epoch(), out);
  request_loans(out);
}

/// Reports the branch's true load while it may differ from the manager's count (team/load.hpp), and once more
/// afterwards.
void TaskFlow::report_load(Outbox& out) {
  if (place_.manager() == kNobody) return;
  const bool hides = !earlier_managers_tasks_.empty() || exchange_.has_loans() || team_.rebalancer().hides_load();
  if (!std::exchange(hidden_load_reported_, hides) && !hides) return;

  HierarchyLoad load;
  load.epoch = place_.epoch();
  load.names = team_.tasks().held();
  for (const std::vector<TaskName>& more : {labour_.held(), exchange_.all_lent()})
    load.names.insert(load.names.end(), more.begin(), more.end());
  std::ranges::sort(load.names);
  load.names.erase(std::unique(load.names.begin(), load.names.end()), load.names.end());

  team_.rebalancer().add_load(load);
  if (team_.subordinates().empty())
    for (const OrderPtr& order : labour_.orders()) load.add(order->task);

  std::erase_if(earlier_managers_tasks_, [&](TaskName name) { return !std::ranges::binary_search(load.names, name); });
  out.send(place_.manager(), share(std::move(load)));
}

void TaskFlow::on_reclaim(const View& view, AgentId from, const HierarchyReclaim& request, Outbox& out) {
  if (from != place_.manager() && !exchange_.has(from)) return;
  const auto named = [&](const HierarchyDelegate& order) {
    return std::ranges::binary_search(request.names, order.name);
  };
  const std::vector<OrderPtr> orders = team_.subordinates().empty() ? labour_.release(view, request, out)
                                                                    : team_.tasks().take_waiting(named, request.most);
  for (const OrderPtr& order : orders) note_task_move(order->name.job, order->name.task, out);
  return_untried(view, orders, out);

  auto missing = static_cast<std::uint32_t>(request.most - orders.size());
  missing -= team_.rebalancer().forward_reclaim(request, missing, out);
  exchange_.forward_reclaim(request, missing, out);
}

/// Handles a task that was returned untried. Returns false if it must be passed on to the member that delegated it
/// here.
bool TaskFlow::on_returned(const View& view, AgentId from, TaskName name, Outbox& out) {
  if (const OrderPtr loan = exchange_.loan_to(from, name); loan && team_.rebalancer().has_idle_core_for(*loan)) {
    exchange_.settle(from, name);
    exchange_.note_loan();
    team_.tasks().enqueue(loan);
    return true;
  }

  const Subordinate* subordinate = team_.subordinates().find(from);
  if (subordinate && subordinate->has_returned(name))
    out.send(from, share(HierarchyRecall{.epoch = place_.epoch(), .names = {name}}));
  const Rebalancer::Returned returned = team_.rebalancer().note_returned(view, from, name);
  if (returned.loan) {
    const bool may_lend = exchange_.has(returned.peer) && !exchange_.loan_to(returned.peer, name);
    if (may_lend) {
      lend(view, returned.peer, returned.loan, out);
    } else {
      team_.tasks().enqueue(returned.loan);
    }
  }
  return returned.handled;
}

/// Lends a task to a peer. A task that was borrowed from that peer is returned instead, so that it can move again.
void TaskFlow::lend(const View& view, AgentId peer, const OrderPtr& order, Outbox& out) {
  note_task_move(order->name.job, order->name.task, out);
  if (exchange_.last_creditor(order->name) == peer) return return_untried(view, {order}, out);
  exchange_.lend(view, peer, order, place_.epoch(), out);
}

/// Asks the peers for tasks for this team's idle cores. It is not called on an order, because while a job is being
/// distributed a leader is idle only until its own share arrives.
void TaskFlow::request_loans(Outbox& out) {
  if (!exchange_.may_seek() || !options_.rebalance.value_or(true)) return;
  const Rebalancer::IdleCores idle = team_.rebalancer().idle_cores();
  exchange_.seek(place_.epoch(), idle.skills, idle.cores, idle.speed, out);
}

void TaskFlow::on_steal(const View& view, AgentId from, const HierarchySteal& steal, Outbox& out) {
  if (!exchange_.has(from) || steal.epoch.term != place_.epoch().term) return;
  const bool admitted = exchange_.admit(from, steal, view.now);
  const auto may_go = [&](TaskName name) { return admitted && !exchange_.loan_to(from, name); };
  const auto suits = [&](const HierarchyDelegate& order) {
    return can_lend(order, steal.skills) && !team_.estimates().is_pinned(order) && may_go(order.name);
  };
  const auto share_of_kind = [&](std::uint32_t kind) { return exchange_.share_for(steal, kind); };

  std::vector<OrderPtr> orders = team_.rebalancer().give_away_half(steal.skills, may_go, share_of_kind);
  const auto missing = [&] {
    return steal.idle - static_cast<std::uint32_t>(std::min<std::size_t>(steal.idle, orders.size()));
  };
  if (exchange_.is_fast_enough(steal))
    for (OrderPtr& order : team_.tasks().take_waiting(suits, missing())) orders.push_back(std::move(order));

  HierarchyNothing answer;
  answer.epoch = place_.epoch();
  answer.loans = static_cast<std::uint32_t>(orders.size()) +
                 team_.rebalancer().reclaim_for(view, from, steal, suits, missing(), out);
  answer.others_wait = answer.loans == 0 && team_.rebalancer().has_waiting();
  if (answer.loans == 0) exchange_.note_refused(from, answer.others_wait);
  out.send(from, share(std::move(answer)));
  for (const OrderPtr& order : orders) lend(view, from, order, out);
}

/// Returns false if the message is of another kind.
bool TaskFlow::on_move_message(const View& view, const Message& message, Outbox& out) {
  const AgentId from = message.from;
  return dispatch_to(
      *message.body, [&](const HierarchyReclaim& request) { on_reclaim(view, from, request, out); },
      [&](const HierarchySteal& steal) { on_steal(view, from, steal, out); },
      [&](const HierarchyNothing& answer) {
        if (!exchange_.has(from)) return;
        exchange_.note_answer(from, answer);
        request_loans(out);
      },
      [&](const HierarchySpare&) {
        if (!exchange_.has(from)) return;
        exchange_.note_spare(from);
        request_loans(out);
      },
      [&](const HierarchyLoad& load) {
        // Forward it now, because waiting for a heartbeat on each level is too slow.
        if (team_.subordinates().note_load(from, load, team_.tasks().in_charge())) report_load(out);
      });
}

}  // namespace conclave

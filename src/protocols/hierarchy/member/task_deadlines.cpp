// Tasks that are late or lost. An overdue task is assigned again, and a subordinate that repeatedly keeps tasks too
// long is accused; slow machines, long tasks and large results are no offence (team/deadline_checks.hpp). Lost orders,
// loans and results are sent again, at the times that retransmission.cpp chooses.

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "protocols/hierarchy/member/detail/task_flow.hpp"
#include "protocols/hierarchy/team/deadline_checks.hpp"

namespace conclave {

namespace {

constexpr std::string_view kKeptTooLong = "tasks kept too long";

}  // namespace

void TaskFlow::note_held(const View& view, AgentId subordinate, const std::vector<TaskName>& names) {
  team_.subordinates().note_held(subordinate, names, team_.tasks().in_charge());
  if (options_.task_timeout > Duration()) note_backlog(team_, view.now, subordinate, names);
}

/// The timeout is multiplied by the number of levels in the subordinate's branch.
void TaskFlow::check_deadlines(const View& view, Duration loan_retry, Outbox& out) {
  if (options_.task_timeout.count() == 0) return;
  take_back_loans(view, loan_retry, out);

  // The heads are copied, because an accusation may change the branches.
  const std::vector<MemberPlace::BranchHead> heads = place_.heads();
  for (const auto [report, levels] : heads) {
    const Duration most = repeated(options_.task_timeout, levels);
    if (const std::optional<TaskName> name = check_silence(team_, view.now, report, most, levels)) {
      member_.accuse(view, {report, kKeptTooLong, *name, LossReason::slow}, out);
      continue;
    }

    requeue_overdue(team_, view, report, most);
    for (const TaskName name : recall_offences(team_, view.now, report, most, levels, place_.epoch(), out)) {
      if (!strikes_.add(report)) continue;
      member_.accuse(view, {report, kKeptTooLong, name, LossReason::slow}, out);
      break;
    }
  }
}

/// A leader answers for the tasks that it has lent, so a hung peer would otherwise get it accused. The recall also ends
/// that peer's excuse for its own late tasks.
void TaskFlow::take_back_loans(const View& view, Duration loan_retry, Outbox& out) {
  if (!exchange_.has_loans()) return;

  // A lost loan or result must have had time for its retransmission.
  const Duration least = std::max(2 * options_.task_timeout, 3 * loan_retry);
  const auto allowed = [&](const HierarchyDelegate& order, std::uint64_t speed) {
    return loan_allowance(team_, order, speed, least);
  };
  const auto could_start = [&](const HierarchyDelegate& order) { return team_.rebalancer().has_idle_core_for(order); };

  for (const auto& [peer, orders] :
       exchange_.take_overdue({options_.heartbeat, view.now + options_.probation, allowed, could_start})) {
    HierarchyRecall recall;
    recall.epoch = place_.epoch();
    for (const OrderPtr& order : orders) {
      recall.names.push_back(order->name);
      team_.tasks().enqueue(order);
    }
    out.send(peer, share(std::move(recall)));
  }
}

void TaskFlow::retransmit_orders(const View& view, AgentId subordinate, const std::vector<TaskName>& names, Time before,
                                 Outbox& out) {
  team_.tasks().replace_lost(view, subordinate, names, before, place_.epoch(), out);
}

void TaskFlow::retransmit_loans_and_results(const View& view, Duration loan_retry, Outbox& out) {
  if (place_.manager() != kNobody)
    for (const ResultPtr& done : replay_.take_due(labour_, view.now, options_.heartbeat))
      send_result(place_.manager(), done, out);
  exchange_.repeat(view, loan_retry, place_.epoch(), out);
}

}  // namespace conclave

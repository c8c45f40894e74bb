// Detects members that send heartbeats but misbehave: they withhold tasks, favour one worker, or raise false alarms.
// These offences show only over time, whereas work.cpp detects forged and false results on arrival. Slow machines, long
// tasks and large results are no offence.

#include <algorithm>

#include "protocols/hierarchy/member/fairness.hpp"
#include "protocols/hierarchy/member/idle_messages.hpp"
#include "protocols/hierarchy/member/member.hpp"

namespace conclave {

namespace {

constexpr std::string_view kKeptTooLong = "tasks kept too long";

}  // namespace

/// Takes back overdue tasks, and accuses a subordinate that repeatedly keeps tasks too long. The timeout is multiplied
/// by the number of levels in the subordinate's branch.
void HierarchyMember::press(const View& view, Outbox& out) {
  if (options_.task_timeout.count() == 0) return;
  take_back_loans(view, out);
  // A copy, because an accusation may change the branches.
  const std::vector<MemberPlace::BranchHead> heads = place_.heads();
  for (const auto [report, levels] : heads) {
    const Duration most = repeated(options_.task_timeout, levels);
    if (const std::optional<TaskName> name = team_.check_silence(view, report, most, levels)) {
      accuse(view, report, std::string(kKeptTooLong), *name, out);
      continue;
    }
    team_.take_overdue(view, report, most);
    for (const TaskName name : team_.take_offences(view, report, most, levels, place_.epoch(), out)) {
      if (!discipline_.strike(report)) continue;
      accuse(view, report, std::string(kKeptTooLong), name, out);
      break;
    }
  }
}

/// A leader answers for the tasks that it has lent, so a hung peer would otherwise get it accused. The recall also ends
/// that peer's excuse for its own late tasks.
void HierarchyMember::take_back_loans(const View& view, Outbox& out) {
  if (!exchange_.has_loans()) return;
  // A lost loan or result must have had time for its retransmission.
  const Duration least = std::max(2 * options_.task_timeout, 3 * loan_retry());
  const auto allowed = [&](const HierarchyDelegate& order, std::uint64_t speed) {
    return team_.loan_allowance(order, speed, least);
  };
  const auto could_start = [&](const HierarchyDelegate& order) { return team_.has_idle_core_for(order); };
  for (const auto& [peer, orders] :
       exchange_.take_overdue({oversight_.beat(), view.now + options_.probation, allowed, could_start})) {
    HierarchyRecall recall;
    recall.epoch = place_.epoch();
    for (const OrderPtr& order : orders) {
      recall.names.push_back(order->name);
      team_.enqueue(order);
    }
    out.send(peer, share(std::move(recall)));
  }
}

void HierarchyMember::accuse(const View& view, AgentId accused, std::string offence, TaskName name, Outbox& out) {
  const LossReason reason = offence == kKeptTooLong ? LossReason::slow : LossReason::lied;
  out.emit(MemberAccused{.accused = accused, .offence = std::move(offence), .job = name.job, .task = name.task});
  if (team_.has(accused)) {
    discipline_.settle(accused);
    lose_report(view, accused, reason, out);
  } else if (rooted()) {
    remove(view, accused, kNobody, reason, out);
  }
}

/// Looks for favouritism at the end of a job. The root compares the tasks done by each manager's workers, and asks the
/// workers that seem to have been left idle to confirm it.
void HierarchyMember::look_for_favours(const View& view, TaskName last, Outbox& out) {
  confirmed_idle_.clear();
  queried_after_ = last;
  for (const FavourSuspicion& each : favour_suspicions(place_.nodes(), office_.done(), team_.queued()))
    if (!team_.has_overtaken_transfer(view.now, each.worker))
      out.multicast(each.idle, share(HierarchyIdleQuery{.epoch = leadership_.known(),
                                                        .manager = each.manager,
                                                        .period = view.now - office_.done_since()}));
}

void HierarchyMember::on_idle_query(const View& view, AgentId from, const HierarchyIdleQuery& query,
                                    Outbox& out) const {
  if (!leadership_.is_elector(from) || query.manager != place_.manager() || oversight_.suspects(query.manager)) return;
  if (held().empty() && view.now - idle_since_ >= query.period)
    out.send(from, share(HierarchyIdle{.epoch = query.epoch}));
}

/// Accuses a manager once enough of its workers confirm that they were idle. An honest manager gives a task to an idle
/// subordinate rather than queue it at a busy one.
void HierarchyMember::on_idle(const View& view, AgentId from, const HierarchyIdle& idle, Outbox& out) {
  if (!rooted() || idle.epoch != leadership_.known() || !confirmed_idle_.insert(from).second) return;
  const auto confirmed = [&](AgentId agent) { return confirmed_idle_.contains(agent); };
  for (const FavourSuspicion& each : favour_suspicions(place_.nodes(), office_.done(), team_.queued()))
    if (static_cast<std::size_t>(std::ranges::count_if(each.idle, confirmed)) >= each.idle_least)
      return accuse(view, each.manager, "work for one report only", queried_after_, out);
}

/// Leaves the place. If the contact was never interrupted, the member notes that the manager may have raised a false
/// alarm.
void HierarchyMember::on_released(const View& view, AgentId from, const HierarchyReleased& released, Outbox& out) {
  if (from != place_.manager() || released.epoch < place_.epoch()) return;
  contact_.on_release(view.now, from, options_.timeout, options_.join_within);
  leave_place(view, "released", out);
}

/// Asks a member that returns soon after it was suspected whether the alarm was false. Its profile is not enough,
/// because it does not name the manager: a member that was moved across a partition still hears from its old one.
void HierarchyMember::query_alarm(const View& view, AgentId came, Time heard, Outbox& out) const {
  HierarchyAlarmQuery query;
  query.manager = discipline_.doubtful_alarm(came, clocks_.earliest_monotonic(came, heard, view.self), view.now);
  if (query.manager != kNobody) out.send(came, share(std::move(query)));
}

/// A manager that withholds its charters keeps members out of the tree, because its team always has room for them. A
/// broken link looks the same, so the manager is not accused. It only loses its place, and returns as a worker.
void HierarchyMember::replace_unheard_manager(const View& view, AgentId came, Time heard, Outbox& out) {
  const AgentId manager = discipline_.unheard_manager(came, heard);
  if (manager == kNobody) return;
  discipline_.demote(manager);
  if (place_of(place_.nodes(), manager) < place_.nodes().size())
    remove(view, manager, kNobody, LossReason::silent, out);
}

void HierarchyMember::on_alarm_query(AgentId from, const HierarchyAlarmQuery& query, Outbox& out) const {
  const HierarchyFalseAlarm& claim = contact_.false_alarm();
  if (leadership_.is_elector(from) && query.manager == claim.manager) out.send(from, share(HierarchyFalseAlarm(claim)));
}

void HierarchyMember::on_false_alarm(const View& view, AgentId from, const HierarchyFalseAlarm& alarm, Outbox& out) {
  const Time heard = clocks_.earliest_monotonic(from, alarm.heard, view.self);
  if (!rooted() || discipline_.doubtful_alarm(from, heard, view.now) != alarm.manager) return;
  const AgentId manager = discipline_.note_return(from, heard, view.now);
  if (manager == kNobody || place_of(place_.nodes(), manager) == place_.nodes().size()) return;
  accuse(view, manager, "false alarms", {}, out);
}

}  // namespace conclave

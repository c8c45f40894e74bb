#include "protocols/hierarchy/root/manager_audit.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "protocols/hierarchy/member/fairness.hpp"
#include "protocols/hierarchy/team/deadline_checks.hpp"

namespace conclave {

ManagerAudit::ManagerAudit(const Context& context, const Discipline::Rules& rules)
    : leadership_(context.leadership),
      place_(context.place),
      team_(context.team),
      clocks_(context.clocks),
      discipline_(rules) {}

std::optional<MemberAccusation> ManagerAudit::review_loss(AgentId gone, AgentId manager, LossReason reason, Time now) {
  CONCLAVE_ASSERT(is_root());
  const std::uint32_t place = place_of(place_.nodes(), manager);
  const bool by_another = place > 0 && place < place_.nodes().size();
  if (reason == LossReason::slow && by_another) {
    const auto subordinates = std::count_if(place_.nodes().begin() + 1, place_.nodes().end(),
                                            [&](const OrgNode& node) { return node.parent == place; });
    if (discipline_.blames_others(manager, static_cast<std::size_t>(subordinates), gone))
      return MemberAccusation{manager, "blame for others"};
  }

  if (reason != LossReason::silent) discipline_.dismiss(gone, now);
  if (reason == LossReason::silent && by_another) discipline_.note_alarm(gone, manager, now);
  return std::nullopt;
}

void ManagerAudit::query_idle_workers(const View& view, TaskName last, const WorkCounts& counts, Outbox& out) {
  CONCLAVE_ASSERT(is_root());

  // The search visits every place, so a large group spreads its cost over several jobs. The gaps grow from one job.
  constexpr std::size_t kPlacesPerJob = 32;
  if (++jobs_closed_ < next_query_) return;
  next_query_ = jobs_closed_ + std::min(jobs_closed_, place_.nodes().size() / kPlacesPerJob);

  confirmed_idle_.clear();
  queried_after_ = last;
  for (const FavourSuspicion& each : favour_suspicions(place_.nodes(), counts.done, counts.queued))
    if (!has_overtaken_transfer(team_, view.now, each.worker))
      out.multicast(each.idle,
                    share(HierarchyIdleQuery{
                        .epoch = leadership_.known(), .manager = each.manager, .period = view.now - counts.since}));
}

/// An honest manager gives a task to an idle subordinate rather than queue it at a busy one.
std::optional<MemberAccusation> ManagerAudit::on_idle(AgentId from, const HierarchyIdle& idle,
                                                      const WorkCounts& counts) {
  CONCLAVE_ASSERT(is_root());
  if (idle.epoch != leadership_.known() || !confirmed_idle_.insert(from).second) return std::nullopt;
  const auto confirmed = [&](AgentId agent) { return confirmed_idle_.contains(agent); };
  for (const FavourSuspicion& each : favour_suspicions(place_.nodes(), counts.done, counts.queued))
    if (static_cast<std::size_t>(std::ranges::count_if(each.idle, confirmed)) >= each.idle_least)
      return MemberAccusation{each.manager, "work for one report only", queried_after_};
  return std::nullopt;
}

/// The member's profile is not enough, because it does not name the manager: a member that was moved across a partition
/// still hears from its old one.
void ManagerAudit::query_alarm(const View& view, AgentId returned, Time heard, Outbox& out) const {
  CONCLAVE_ASSERT(is_root());
  HierarchyAlarmQuery query;
  query.manager =
      discipline_.doubtful_alarm(returned, clocks_.earliest_monotonic(returned, heard, view.self), view.now);
  if (query.manager != kNobody) out.send(returned, share(std::move(query)));
}

std::optional<MemberAccusation> ManagerAudit::on_false_alarm(const View& view, AgentId from,
                                                             const HierarchyFalseAlarm& alarm) {
  CONCLAVE_ASSERT(is_root());
  const Time heard = clocks_.earliest_monotonic(from, alarm.heard, view.self);
  if (discipline_.doubtful_alarm(from, heard, view.now) != alarm.manager) return std::nullopt;
  const AgentId manager = discipline_.note_return(from, heard, view.now);
  if (manager == kNobody || !has_place(manager)) return std::nullopt;
  return MemberAccusation{manager, "false alarms"};
}

/// A manager that withholds its charters keeps members out of the tree, because its team always has room for them. A
/// broken link looks the same, so the manager is not accused. It only loses its place, and returns as a worker.
AgentId ManagerAudit::demote_unheard_manager(AgentId returned, Time heard) {
  CONCLAVE_ASSERT(is_root());
  const AgentId manager = discipline_.unheard_manager(returned, heard);
  if (manager == kNobody) return kNobody;
  discipline_.demote(manager);
  return has_place(manager) ? manager : kNobody;
}

}  // namespace conclave

#include "observers/checkers/auction/bundle_stream_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/faults/agent_excuses.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"

namespace conclave {

namespace {

/// Returns the time since which the group has been able to allocate without a new fault, or kNever if it is not able
/// to.
Time undisturbed_since(const BundleStreamLog::GroupLog& group, const FaultTimeline& faults, BundleStreamEnd end) {
  Time since = end.cut_until;
  std::uint32_t running = 0;
  for (const AgentId id : group.agents) {
    running += !faults.down(id, end.at) &&
               !AgentExcuses(faults.roster()).for_work(id, {end.at - group.rules->allocates_within, end.at});
    for (const Downtime& downtime : faults.downtimes(id))
      since = std::max(since, downtime.window.until <= end.at ? downtime.window.until : downtime.window.from);
  }
  return group.rules->quorum && 2 * running <= group.agents.count ? kNever : since;
}

bool still_holds(const BundleStreamLog::Win& win, const FaultTimeline& faults, Time end) {
  return win.left == kNever && !faults.lost_state(win.won.agent, {win.won.time, end}, StateOwner::protocol);
}

}  // namespace

std::string judge_bundle_stream(const BundleStreamLog::GroupLog& group, const Roster& roster,
                                const FaultTimeline& faults, BundleStreamEnd end, Violation& violation) {
  std::map<AgentId, Time> busy_until;
  std::uint64_t done = 0, reallocated = 0;
  for (const auto& [number, task] : group.tasks) {
    for (const auto& [first, second] : rival_wins(task, group, roster, faults))
      if (const Time at = std::max(first.time, second.time);
          !roster.is_attacker_at(first.agent, at) && !roster.is_attacker_at(second.agent, at))
        violation.note(fmt::format("{} and {} have both agreed on task {}", roster.name(first.agent),
                                   roster.name(second.agent), number),
                       {{first.agent, second.agent}, {{"task", number}}, {first, second}});

    done += task.done != kNever;
    reallocated += task.wins.size() > 1;
    for (const BundleStreamLog::Win& win : task.wins)
      if (win.left != kNever || still_holds(win, faults, end.at))
        busy_until[win.won.agent] = std::max(busy_until[win.won.agent], win.left);
  }

  const Time undisturbed = undisturbed_since(group, faults, end);
  const auto keeps = [&](const BundleStreamLog::Win& win) {
    return AgentExcuses(roster).for_work(win.won.agent, {win.won.time, end.at}) ||
           (still_holds(win, faults, end.at) && (!group.rules->reallocates || !faults.down(win.won.agent, end.at)));
  };
  for (const auto& [number, task] : group.tasks) {
    if (std::ranges::any_of(task.wins, keeps)) continue;
    for (const EventPlace& wanted : task.wanted) {
      const Time since = std::max({undisturbed, task.changed, busy_until[wanted.agent]});
      if (since >= end.at - group.rules->allocates_within || faults.down(wanted.agent, end.at) ||
          AgentExcuses(roster).for_work(wanted.agent, {wanted.time, end.at}) ||
          faults.lost_state(wanted.agent, {wanted.time, end.at}, StateOwner::protocol))
        continue;
      violation.note(fmt::format("nobody has task {}, which {} wants and has had room for since {:.6f} s", number,
                                 roster.name(wanted.agent), seconds(since)),
                     {{wanted.agent}, {{"task", number}}, {wanted}});
    }
  }

  return fmt::format("{} of {} done, {} allocated again", done, counted(group.tasks.size(), "task"), reallocated);
}

}  // namespace conclave

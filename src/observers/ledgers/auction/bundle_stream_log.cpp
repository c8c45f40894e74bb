#include "observers/ledgers/auction/bundle_stream_log.hpp"

#include <algorithm>

#include "core/dispatch_to.hpp"

namespace conclave {

bool BundleStreamLog::observe(const Event& event) {
  if (event.record->as<BundleStreamBegun>()) {
    const AgentRange agents = roster_->group_of(event.agent).agents;
    groups_.try_emplace(agents.first, GroupLog{.agents = agents,
                                               .numbering = {0, agents.count},
                                               .rules = std::static_pointer_cast<const BundleStreamBegun>(event.record),
                                               .begun = event.time,
                                               .tasks = {}});
  }

  const auto found = groups_.empty() ? groups_.end() : groups_.find(roster_->group_of(event.agent).agents.first);
  if (found == groups_.end()) return false;
  GroupLog& group = found->second;

  dispatch_to(
      *event.record, [&](const BundlesBegun& begun) { on_begun(event, begun, group); },
      [&](const BundleTaskValued& valued) { on_valued(event, valued.score, group.tasks[valued.task]); },
      [&](const BundleTaskRefused& refused) { group.tasks[refused.task].refused = event.time; },
      [&](const BundleTaskWon& won) {
        group.tasks[won.task].wins.push_back({event, won.attempt, won.worth});
      },
      [&](const BundleTaskReopened& reopened) { group.tasks[reopened.task].changed = event.time; },
      [&](const TaskBegun& begun) {
        if (begun.auctioneer != kNobody) return;
        Task& task = group.tasks[begun.task];
        task.begun = std::min(task.begun, event.time);
        task.executions++;
      },
      [&](const TaskLeft& left) {
        if (left.auctioneer == kNobody) on_left(event, left, group.tasks[left.task]);
      });
  return true;
}

void BundleStreamLog::on_begun(const Event& event, const BundlesBegun& begun, GroupLog& group) {
  group.numbering.initial = begun.worth.scores.size();
  for (std::size_t at = 0; at < begun.worth.scores.size(); at++)
    on_valued(event, begun.worth.scores[at], group.tasks[at + 1]);
}

void BundleStreamLog::on_valued(const Event& event, Millionths score, Task& task) {
  task.changed = event.time;
  if (score > 0 && task.done == kNever) task.wanted.emplace_back(event);
}

void BundleStreamLog::on_left(const Event& event, const TaskLeft& left, Task& task) {
  const auto own =
      std::find_if(task.wins.rbegin(), task.wins.rend(), [&](const Win& win) { return win.won.agent == event.agent; });
  if (own == task.wins.rend()) return;
  own->left = task.changed = event.time;
  if (!left.executed || task.done != kNever) return;

  task.begun = std::min(task.begun, event.time);
  task.done = event.time;
  task.done_by = event.agent;
  task.done_worth = own->worth;
  task.wanted = std::vector<EventPlace>();
}

std::vector<std::pair<EventPlace, EventPlace>> rival_wins(const BundleStreamLog::Task& task,
                                                          const BundleStreamLog::GroupLog& group, const Roster& roster,
                                                          const FaultTimeline& faults) {
  std::vector<std::pair<EventPlace, EventPlace>> rivals;
  std::map<std::uint32_t, EventPlace> winners;
  for (const BundleStreamLog::Win& win : task.wins) {
    const auto [known, is_first] = winners.try_emplace(win.attempt, win.won);
    if (is_first) continue;

    EventPlace& earlier = known->second;
    const bool replaces = (!group.rules->quorum || earlier.agent == win.won.agent) &&
                          faults.was_down(earlier.agent, {earlier.time, win.won.time});
    if (!replaces) rivals.emplace_back(earlier, win.won);
    if (replaces || roster.is_attacker(earlier.agent)) earlier = win.won;
  }
  return rivals;
}

}  // namespace conclave

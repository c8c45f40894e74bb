#include "observers/ledgers/gossip/publication_work.hpp"

#include <algorithm>
#include <utility>

#include "core/faults/agent_excuses.hpp"
#include "words/gossip/publishing_plan.hpp"

namespace conclave {
namespace {

bool was_crashed(const FaultTimeline& faults, AgentId id, Time at) {
  return std::ranges::any_of(faults.downtimes(id, {at, at}), [&](const Downtime& downtime) {
    return downtime.cause != Downtime::Cause::pause && downtime.window.contains(at);
  });
}

}  // namespace

PublicationWork::PublicationWork(const RunFacts& facts)
    : roster_(facts.roster), estimate_(facts.estimate), receipts_(facts), offers_(facts, receipts_.timeline()) {
  for (const Group& group : roster_.whole().groups()) {
    const auto plan = PublishingPlan::of(group, estimate_);
    has_plan_.insert(has_plan_.end(), group.agents.count, plan && plan->messages > 0);
  }
}

std::map<AgentId, std::vector<WorkUnit>> PublicationWork::due_messages(Time end) const {
  std::map<AgentId, std::vector<WorkUnit>> all;
  for (const Group& group : roster_.groups()) {
    const auto plan = PublishingPlan::of(group, estimate_);
    if (!plan) continue;
    const std::uint64_t planned = end > kStartOfRun ? plan->due_by(end - Duration(1)) : 0;
    for (const AgentId id : group.agents) {
      std::vector<WorkUnit> due;
      offers_.each_unserved(id, {}, 1, end, [&](const WorkUnit& unit) { due.push_back(unit); });

      const auto first = plan->first_message(group.agents.rank(id), group.agents.count);
      for (std::uint64_t next = first ? *first : planned; next < planned;
           next += plan->publisher_count(group.agents.count))
        due.push_back({.owner = id,
                       .number = next + 1,
                       .offered = plan->due(next),
                       .taken_up = !was_crashed(timeline(), id, plan->due(next))});

      std::ranges::stable_sort(due, {}, &WorkUnit::offered);
      if (!due.empty()) all.emplace(id, std::move(due));
    }
  }
  return all;
}

// An origin publishes its due messages in their order, except those that were due while it was down. The
// messages of the period in which it attacks count as unpublished.
void PublicationWork::each(Time end, const std::function<void(const Entry&, Time)>& published,
                           const WorkAccount::Visit& unpublished) const {
  const std::map<AgentId, std::vector<WorkUnit>> due = due_messages(end);
  std::map<AgentId, std::size_t> used;
  for (const Entry* entry : receipts_.truthful_publications()) {
    const Time at = entry->second.published.value_or(EventPlace()).time;
    Time offered = at;
    if (const auto own = due.find(entry->first.origin); own != due.end()) {
      const std::vector<WorkUnit>& units = own->second;
      std::size_t& next = used[own->first];
      const auto is_skipped = [&](const WorkUnit& unit) {
        return !unit.taken_up || AgentExcuses(roster_, Standing::withholding).for_work(unit.owner, {unit.offered, at});
      };
      while (next < units.size() && units[next].offered <= at && is_skipped(units[next])) unpublished(units[next++]);
      // A fast clock publishes a planned message before it is due.
      if (next < units.size() && units[next].taken_up) offered = std::min(at, units[next++].offered);
    }
    published(*entry, offered);
  }

  for (const auto& [origin, units] : due)
    for (std::size_t next = used[origin]; next < units.size(); next++) unpublished(units[next]);

  if (roster_.standings().empty()) return;
  for (const auto& [id, publication] : receipts_.publications())
    if (const auto& place = publication.published;
        place && !due.contains(id.origin) &&
        AgentExcuses(roster_, Standing::withholding).for_event(id.origin, place->time))
      unpublished({.owner = place->agent, .number = id.sequence, .offered = place->time});
}

}  // namespace conclave

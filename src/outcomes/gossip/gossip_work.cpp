#include "outcomes/gossip/gossip_work.hpp"

#include <algorithm>
#include <utility>

#include "words/gossip/publishing_plan.hpp"

namespace conclave {
namespace {

/// A message has stalled if nobody has received it for this long, and for as long as it had been spreading.
constexpr Duration kStalledAfter = std::chrono::seconds(10);

bool was_crashed(const FaultTimeline& faults, AgentId id, Time at) {
  return std::ranges::any_of(faults.downtimes(id), [&](const Downtime& downtime) {
    return downtime.cause != Downtime::Cause::pause && downtime.window.contains(at);
  });
}

}  // namespace

GossipWork::GossipWork(const RunFacts& facts, const CoverageLedger& ledger, SpreadAt spread_at)
    : roster_(facts.roster),
      estimate_(facts.estimate),
      ledger_(ledger),
      spread_at_(std::move(spread_at)),
      offers_(facts, ledger.timeline()),
      messages_({.name = "gossip_messages",
                 .definition = "a message of an honest origin, started when it is published and completed when all "
                               "its live receivers have it; it has failed if it stalled before"},
                ledger.timeline(), [this](Time end, const WorkAccount::Visit& visit) { list_messages(end, visit); }),
      receipts_({.name = "gossip_receipts",
                 .definition = "a published message for one live receiver, completed at its first receipt; it fails "
                               "with its message",
                 .role = WorkRole::auxiliary},
                ledger.timeline(), [this](Time end, const WorkAccount::Visit& visit) { list_receipts(end, visit); }) {}

std::uint64_t GossipWork::lost_unpublished(Time end) const {
  std::uint64_t count = 0;
  messages_.each(end, [&](const WorkUnit& unit) {
    if (unit.started == kNever && unit.state == WorkState::failed) count += unit.count;
  });
  return count;
}

std::map<AgentId, std::vector<WorkUnit>> GossipWork::due_messages(Time end) const {
  std::map<AgentId, std::vector<WorkUnit>> all;
  for (const Group& group : roster_.groups()) {
    const auto plan = PublishingPlan::of(group, estimate_);
    if (!plan) continue;
    const std::uint64_t planned = end > kStartOfRun ? plan->due_by(end - Duration(1)) : 0;
    for (const AgentId id : group.agents) {
      if (!roster_.truthful(id)) continue;
      std::vector<WorkUnit> due;
      offers_.each_unserved(id, {}, 1, end, [&](const WorkUnit& unit) { due.push_back(unit); });
      const auto first = plan->first_message(group.agents.rank(id), group.agents.count);
      for (std::uint64_t next = first ? *first : planned; next < planned;
           next += plan->publisher_count(group.agents.count))
        due.push_back({.owner = id,
                       .number = next + 1,
                       .offered = plan->due(next),
                       .taken_up = !was_crashed(ledger_.timeline(), id, plan->due(next))});
      std::ranges::stable_sort(due, {}, &WorkUnit::offered);
      if (!due.empty()) all.emplace(id, std::move(due));
    }
  }
  return all;
}

WorkUnit GossipWork::unit_of(const MessageSpread& message, Time end) const {
  const GossipId& id = message.entry->first;
  const Time published = message.spreading.from;
  WorkUnit unit{.owner = id.origin, .number = id.sequence, .offered = published, .started = published};
  const Duration spreading = message.last_receipt.value_or(Duration::zero());
  if (message.complete()) {
    unit.end(published + spreading, true);
    return unit;
  }
  Time failed = published + spreading + std::max(spreading, kStalledAfter);
  if (message.lost_with_origin)
    for (const Downtime& downtime : ledger_.timeline().downtimes(id.origin))
      if (downtime.window.overlaps(message.spreading))
        failed = std::min(failed, std::clamp(downtime.window.from, published, std::max(published, end)));
  if (failed <= std::max(published, end)) unit.end(failed, false);
  return unit;
}

/// An origin publishes its due messages in their order, except those that were due while it was down.
void GossipWork::list_messages(Time end, const WorkAccount::Visit& visit) const {
  const std::map<AgentId, std::vector<WorkUnit>> due = due_messages(end);
  std::map<AgentId, std::size_t> used;
  for (const MessageSpread& message : spread_at_(end).messages) {
    WorkUnit unit = unit_of(message, end);
    if (const auto own = due.find(unit.owner); own != due.end()) {
      std::size_t& next = used[unit.owner];
      while (next < own->second.size() && own->second[next].offered <= unit.started && !own->second[next].taken_up)
        visit(own->second[next++]);
      if (next < own->second.size() && own->second[next].offered <= unit.started)
        unit.offered = own->second[next++].offered;
    }
    visit(unit);
  }
  for (const auto& [origin, units] : due)
    for (std::size_t next = used[origin]; next < units.size(); next++) visit(units[next]);
}

void GossipWork::list_receipts(Time end, const WorkAccount::Visit& visit) const {
  for (const MessageSpread& message : spread_at_(end).messages) {
    const CoverageLedger::Coverage found = ledger_.coverage(*message.entry, message.spreading, kNever);
    WorkUnit unit = unit_of(message, end);
    for (const AgentId missed : found.missed) {
      unit.peer = missed;
      visit(unit);
    }
    for (const CoverageLedger::Receipt& receipt : found.reached) {
      unit.peer = receipt.agent;
      unit.end(receipt.time, true);
      visit(unit);
    }
  }
}

}  // namespace conclave

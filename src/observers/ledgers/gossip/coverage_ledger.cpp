#include "observers/ledgers/gossip/coverage_ledger.hpp"

#include <algorithm>

#include "core/faults/agent_excuses.hpp"

namespace conclave {

void CoverageLedger::observe(const Event& event) {
  if (timeline_.observe(event)) return;

  const Record& record = *event.record;
  if (const auto* duplicate = record.as<GossipDuplicate>()) {
    Publication& publication = publications_[duplicate->id];
    publication.duplicates++;
    publication.last_duplicate = event.time;
  } else if (const auto* received = record.as<GossipReceived>()) {
    publications_[received->id].receipts.push_back({event.agent, received->hops, event.time});
  } else if (const auto* published = record.as<GossipPublished>()) {
    Publication& publication = publications_[published->id];
    publication.published = event;
    publication.audience = published->audience.range();
    publication.kind = published->kind;
  }
}

std::vector<const CoverageLedger::Publications::value_type*> CoverageLedger::truthful_publications() const {
  std::vector<const Publications::value_type*> all;
  for (const auto& entry : publications_)
    if (const auto& place = entry.second.published;
        place && !AgentExcuses(roster_, Standing::withholding).for_event(entry.first.origin, place->time))
      all.push_back(&entry);
  std::ranges::stable_sort(all, {}, [](const auto* entry) { return entry->second.published->time; });
  return all;
}

CoverageLedger::Coverage CoverageLedger::coverage(const Publications::value_type& entry, TimeWindow live_during,
                                                  Time deadline) const {
  const GossipId& id = entry.first;
  const Publication& publication = entry.second;
  const AgentRange audience = publication.audience;
  std::vector<bool> awaited(audience.count);
  each_gossip_addressee(roster_, id.origin, audience, [&](AgentId to) { awaited[audience.rank(to)] = true; });

  Coverage result;
  for (const Receipt& receipt : publication.receipts) {
    if (receipt.time > deadline) break;
    if (!audience.contains(receipt.agent) || !awaited[audience.rank(receipt.agent)]) continue;
    awaited[audience.rank(receipt.agent)] = false;
    if (AgentExcuses(roster_, Standing::withholding).for_work(receipt.agent, {live_during.from, receipt.time}))
      continue;
    if (receipt.time > live_during.from && timeline_.was_down(receipt.agent, {live_during.from, receipt.time})) {
      result.down++;
      result.caught_up++;
    } else {
      result.reached.push_back(receipt);
    }
  }

  for (const AgentId to : audience) {
    if (!awaited[audience.rank(to)] || AgentExcuses(roster_, Standing::withholding).for_work(to, live_during)) continue;
    if (timeline_.was_down(to, live_during)) {
      result.down++;
      result.missed_while_down.push_back(to);
    } else {
      result.missed.push_back(to);
    }
  }
  return result;
}

bool CoverageLedger::lost_with_origin(const Publications::value_type& entry, TimeWindow during) const {
  return timeline_.was_down(entry.first.origin, during) &&
         std::ranges::none_of(entry.second.receipts, [&](const Receipt& one) {
           return one.time < during.until &&
                  !AgentExcuses(roster_, Standing::withholding).for_event(one.agent, one.time);
         });
}

}  // namespace conclave

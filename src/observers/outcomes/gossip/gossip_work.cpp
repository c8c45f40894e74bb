#include "observers/outcomes/gossip/gossip_work.hpp"

#include <algorithm>
#include <utility>

#include "observers/ledgers/served_work.hpp"

namespace conclave {
namespace {

/// A message has stalled if nobody has received it for this long, and for as long as it had been spreading.
constexpr Duration kStalledAfter = std::chrono::seconds(10);

}  // namespace

GossipWork::GossipWork(const RunFacts& facts, const PublicationWork& source, SpreadAt spread_at)
    : source_(source),
      ledger_(source.receipts()),
      spread_at_(std::move(spread_at)),
      messages_({.name = "gossip_messages",
                 .definition = "a message of an honest origin, started when it is published and completed when all "
                               "its live receivers have it; it has failed if it stalled before",
                 .declared = declared_period(facts, kGossipWork),
                 .parties = WorkParties::owner,
                 .left_out_from = Standing::withholding},
                source.timeline(), [this](Time end, const WorkAccount::Visit& visit) { list_messages(end, visit); }),
      receipts_({.name = "gossip_receipts",
                 .definition = "a published message for one live receiver, completed at its first receipt; it fails "
                               "with its message",
                 .role = WorkRole::auxiliary,
                 .declared = messages_.kind().declared},
                source.timeline(), [this](Time end, const WorkAccount::Visit& visit) { list_receipts(end, visit); }) {}

std::uint64_t GossipWork::lost_unpublished(Time end) const {
  std::uint64_t count = 0;
  messages_.each(end, [&](const WorkUnit& unit) {
    if (unit.started == kNever && unit.state == WorkState::failed) count += unit.count;
  });
  return count;
}

WorkUnit GossipWork::unit_of(const MessageSpread& message, Time end) const {
  const GossipId& id = message.entry->first;
  const Time published = message.spreading.from;
  WorkUnit unit{.owner = id.origin, .number = id.sequence, .offered = message.offered, .started = published};

  const Duration spreading = message.last_receipt.value_or(Duration::zero());
  if (message.complete()) {
    unit.end(published + spreading, true);
    return unit;
  }

  Time failed = published + spreading + std::max(spreading, kStalledAfter);
  if (message.lost_with_origin)
    for (const Downtime& downtime : ledger_.timeline().downtimes(id.origin, message.spreading))
      if (downtime.window.overlaps(message.spreading))
        failed = std::min(failed, std::clamp(downtime.window.from, published, std::max(published, end)));
  if (failed <= std::max(published, end)) unit.end(failed, false);
  return unit;
}

// GossipSpread::messages lists the same publications as the source, in the same order.
void GossipWork::list_messages(Time end, const WorkAccount::Visit& visit) const {
  auto message = spread_at_(end).messages.begin();
  const auto published = [&](const PublicationWork::Entry&, Time) { visit(unit_of(*message++, end)); };
  source_.each(end, published, visit);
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

// How gossip events appear in reports and time series.

#include "core/reporting.hpp"

#include "observe/gossip/coverage_ledger.hpp"

namespace conclave {
namespace {

bool track_gossip_receipts(const Event& event, const Roster& roster, WorkLog& log) {
  const auto key = [](const GossipId& id, AgentId to) {
    return WorkLog::Key{index(id.origin), id.sequence, index(to)};
  };
  if (const auto* published = event.record->as<GossipPublished>()) {
    if (roster.truthful(event.agent))
      each_gossip_receiver(roster, event.agent, published->audience.range(),
                           [&](AgentId to) { log.begin("gossip_receipts", key(published->id, to)); });
  } else if (const auto* received = event.record->as<GossipReceived>()) {
    log.end("gossip_receipts", key(received->id, event.agent));
  } else {
    return false;
  }
  return true;
}

const bool registered = add_work_tracker(track_gossip_receipts) &&
                        add_phrases({
                            {"gossip_published", "publishes a {kind}"},
                            {"gossip_received", "receives the message of {@id.origin} from {@from}, hop {hops}"},
                            {"gossip_duplicate", "discards a duplicate of a message of {@id.origin}"},
                            {"gossip_evicted", "evicts a message of {@id.origin} from its full buffer"},
                            {"gossip_limit_reached", "reaches the limit {limit}"},
                            {"gossip_rejected", "rejects an envelope from {@from}: {reason}"},
                        });

}  // namespace
}  // namespace conclave

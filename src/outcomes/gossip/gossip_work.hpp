// The entries of dissemination layers in the work ledger: messages from their offer, and single receipts.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "observe/offer_log.hpp"
#include "observe/work_account.hpp"
#include "outcomes/gossip/spread.hpp"

namespace conclave {

class GossipWork {
 public:
  using SpreadAt = std::function<const GossipSpread&(Time end)>;

  /// Borrows the ledger.
  GossipWork(const RunFacts& facts, const CoverageLedger& ledger, SpreadAt spread_at);

  /// Takes the events of OfferLog::kInterests, after the ledger has seen them.
  void observe(const Event& event) { offers_.observe(event); }

  const WorkAccount& messages() const { return messages_; }
  const WorkAccount& receipts() const { return receipts_; }
  /// The messages that were never published, because their origin was down.
  std::uint64_t lost_unpublished(Time end) const;

 private:
  /// The messages that were due at an honest `gossip_peer`, by its plan or its workload, in the order of time.
  std::map<AgentId, std::vector<WorkUnit>> due_messages(Time end) const;
  /// Offered at its publication.
  WorkUnit unit_of(const MessageSpread& message, Time end) const;
  void list_messages(Time end, const WorkAccount::Visit& visit) const;
  void list_receipts(Time end, const WorkAccount::Visit& visit) const;

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  const CoverageLedger& ledger_;
  const SpreadAt spread_at_;
  OfferLog offers_;
  WorkAccount messages_, receipts_;
};

}  // namespace conclave

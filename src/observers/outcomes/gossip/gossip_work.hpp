// The entries of dissemination layers in the work ledger: messages from their offer, and single receipts.
#pragma once

#include <cstdint>
#include <functional>

#include "observers/ledgers/gossip/publication_work.hpp"
#include "observers/ledgers/work_account.hpp"
#include "observers/outcomes/gossip/spread.hpp"

namespace conclave {

class GossipWork {
 public:
  using SpreadAt = std::function<const GossipSpread&(Time end)>;

  /// Borrows the source.
  GossipWork(const RunFacts& facts, const PublicationWork& source, SpreadAt spread_at);

  const WorkAccount& messages() const { return messages_; }
  const WorkAccount& receipts() const { return receipts_; }
  /// The messages that were never published, because their origin was down.
  std::uint64_t lost_unpublished(Time end) const;

 private:
  WorkUnit unit_of(const MessageSpread& message, Time end) const;
  void list_messages(Time end, const WorkAccount::Visit& visit) const;
  void list_receipts(Time end, const WorkAccount::Visit& visit) const;

  const PublicationWork& source_;
  const CoverageLedger& ledger_;
  const SpreadAt spread_at_;
  WorkAccount messages_, receipts_;
};

}  // namespace conclave

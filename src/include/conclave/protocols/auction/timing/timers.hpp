// The default timers of auctioneers and bidders, derived from the deployment. A timer is twice the time that its
// exchange takes on the fault-free network, or its plain default if that is longer.
#pragma once

#include "core/derivation.hpp"
#include "protocols/auction/auction_options.hpp"
#include "protocols/auction/bidder_options.hpp"

namespace conclave {

void derive_timers(AuctioneerOptions& options, const Deployment& deployment, Derivation& derivation);
void derive_timers(BidderOptions& options, const Deployment& deployment, Derivation& derivation);

/// The time that the steps of a sale take on the fault-free network, plus 25%.
struct SaleTimes {
  /// The time from the call to the last bid.
  Duration bidding{};
  /// The time from the award to the start of the work, without a transfer of the input.
  Duration handover{};
};
/// Both are 0 unless a task has `due`.
SaleTimes sale_times(const AuctioneerOptions& options, const Deployment& deployment);

/// The longest `thinking` of the bidders that are asked.
Duration longest_thinking(const AuctioneerOptions& options, const NetworkEstimate& estimate);

}  // namespace conclave

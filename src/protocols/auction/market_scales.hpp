// The defaults that have a unit of money, quality or speed. The default scoring rules need none of them. For other
// rules and for `epsilon` they follow the extremes of the invited bidders, so that the scenario's units do not choose
// the winner. They do not follow the bids, because no bid may change another's score.
//
// If no task states a `reserve`, the scale of cost ends at the highest cost of a bidder, or of a sample of its model's
// calls, between 0.001 and the default reserve.
#pragma once

#include "core/derivation.hpp"
#include "protocols/auction/auction_options.hpp"

namespace conclave {

/// Derives `scales`, `risk_aversion` and `epsilon`. derive_timers() must follow it.
void derive_scales(AuctioneerOptions& options, const Deployment& deployment, Derivation& derivation);

/// Reports a stated scale of cost on which the score of a price near the reserve would overflow.
void check_scales(const AuctioneerOptions& options, const Value& written, Diagnostics& diagnostics);

}  // namespace conclave

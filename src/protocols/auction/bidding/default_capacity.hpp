// A bidder serves as many contracts at once as it has cores, so that a market uses a platform as a hierarchy does.
#pragma once

#include "core/derivation.hpp"
#include "protocols/auction/bidder_options.hpp"

namespace conclave {

/// Derives `capacity`, and that of single `members` if their hosts have more cores than others.
void derive_capacity(BidderOptions& options, const Deployment& deployment, const Derivation& derivation);

/// Returns an upper bound of a group's `capacity` from its options, which may be null. While other groups derive their
/// options, a capacity of 1 may still be the plain default.
std::uint32_t highest_capacity(const Value* options, const AgentsEstimate& hosts);

}  // namespace conclave

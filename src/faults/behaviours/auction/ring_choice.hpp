// Which members of a bidding ring bid for which tasks. Every member computes this from the same offers.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "words/auction/messages.hpp"

namespace conclave {

/// What each member would offer without the ring.
using RingOffers = std::map<AgentId, std::vector<TaskOffer>>;

/// Returns the numbers of the tasks for which `member` bids. Offers that miss the call's limits are ignored, and the
/// others are ranked by the mechanism's rule, as if all members had the same record.
///
/// A bidder wins at most one task of a lot. A ring without rivals therefore divides the tasks. Against rivals, it keeps
/// as many offers for each task as the lot has tasks, because no other offer can be part of the best assignment.
std::set<std::uint64_t> tasks_of_ring_member(const CallForBids& call, const RingOffers& offers, AgentId member,
                                             bool has_rivals);

}  // namespace conclave

// The abilities of bidders according to the scenario, so that an observer also knows the bidders that never start.
#pragma once

#include <string_view>
#include <vector>

#include "core/checker.hpp"
#include "words/auction/ability.hpp"

namespace conclave {

using MakeAbilities = std::vector<BidderAbility> (*)(const RunFacts& facts, const Group& bidders);

/// A protocol calls this before main().
bool declare_abilities(std::string_view protocol, MakeAbilities make);
/// Returns the abilities by rank, or none if the group's protocol declares none. An ability that a bidder emits later
/// takes precedence, because only that one allows for the other agents on its host.
std::vector<BidderAbility> planned_abilities(const RunFacts& facts, const Group& bidders);

}  // namespace conclave

// What bidders can do according to the scenario, so that an observer also knows those that never start.
#pragma once

#include <string_view>
#include <vector>

#include "core/checker.hpp"
#include "words/auction/ability.hpp"

namespace conclave {

using MakeAbilities = std::vector<BidderAbility> (*)(const RunFacts& facts, const Group& bidders);

/// For a protocol to call before main().
bool declare_abilities(std::string_view protocol, MakeAbilities make);
/// By rank; empty if the group's protocol declares none. What a bidder emits later takes precedence, because only that
/// allows for the other agents on its host.
std::vector<BidderAbility> planned_abilities(const RunFacts& facts, const Group& bidders);

}  // namespace conclave

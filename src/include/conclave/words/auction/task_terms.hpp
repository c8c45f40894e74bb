// The terms of the auctions for tasks that have their own `criteria`. Like the TaskPlan, they follow from the scenario
// alone, so an observer also knows them for a task that never gets a call for bids.
#pragma once

#include <string_view>
#include <vector>

#include "core/checker.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

using MakeTaskTerms = std::vector<AuctionTerms> (*)(const RunFacts& facts, const Group& auctioneers);

/// For a protocol to call before main().
bool declare_task_terms(std::string_view protocol, MakeTaskTerms make);
/// Returns the terms of successive tasks, in a cycle. It is empty if all tasks have the terms of the TaskPlan.
std::vector<AuctionTerms> task_terms(const RunFacts& facts, const Group& auctioneers);

}  // namespace conclave

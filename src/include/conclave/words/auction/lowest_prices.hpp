// The minimal prices that support an optimal assignment in a bipartite graph. Among all supporting prices, one vector
// is the lowest for every right vertex. At those prices, each left vertex i keeps exactly its marginal contribution,
// W(N) - W(N without i) (Leonard, "Elicitation of Honest Preferences for the Assignment of Individuals to Positions",
// Journal of Political Economy 91, 1983). So one solution also gives the optimum without each left vertex.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "words/auction/best_assignment.hpp"

namespace conclave {

/// Returns the price of each right vertex; a missing one has price 0. Requires that `best` is
/// best_assignment(pairings), with at most one partner for each vertex.
std::map<std::uint32_t, std::int64_t> lowest_prices(const std::vector<Pairing>& pairings, const Matching& best);

}  // namespace conclave

#include "words/auction/lowest_prices.hpp"

#include <algorithm>
#include <queue>

namespace conclave {

namespace {

/// The amount by which a price can fall, and the right vertex that has this price.
using Fall = std::pair<std::int64_t, std::uint32_t>;

}  // namespace

std::map<std::uint32_t, std::int64_t> lowest_prices(const std::vector<Pairing>& pairings, const Matching& best) {
  std::map<std::uint32_t, std::int64_t> prices = best.right_prices;
  std::map<std::uint32_t, std::int64_t> kept;     // The gain that each matched left vertex keeps at these prices.
  std::map<std::uint32_t, std::uint32_t> holder;  // The left partner of each right vertex.
  for (const std::size_t at : best.chosen) {
    const Pairing& pair = pairings[at];
    kept[pair.left] = pair.gain - prices[pair.right];
    holder[pair.right] = pair.left;
  }

  // A price can fall to 0, or until an unmatched left vertex would pay it.
  std::map<std::uint32_t, std::int64_t> falls = prices;
  std::map<std::uint32_t, std::vector<std::size_t>> wishes;  // The gainful pairings of each matched left vertex.
  for (std::size_t i = 0; i < pairings.size(); i++) {
    const Pairing& pair = pairings[i];
    if (pair.gain <= 0) continue;
    if (kept.contains(pair.left)) {
      wishes[pair.left].push_back(i);
    } else {
      falls[pair.right] = std::min(falls[pair.right], prices[pair.right] - pair.gain);
    }
  }

  // A left vertex that pays less for its partner wants the others less, so their prices can fall by as much more. These
  // limits are shortest paths (Dijkstra 1959).
  std::priority_queue<Fall, std::vector<Fall>, std::greater<>> next;
  for (const auto& [right, fall] : falls) next.push({fall, right});
  while (!next.empty()) {
    const auto [fall, right] = next.top();
    next.pop();
    const auto held = holder.find(right);
    if (fall > falls[right] || held == holder.end()) continue;

    for (const std::size_t i : wishes[held->second]) {
      const Pairing& wish = pairings[i];
      const std::int64_t most = fall + std::max<std::int64_t>(0, prices[wish.right] + kept[held->second] - wish.gain);
      if (most >= falls[wish.right]) continue;
      falls[wish.right] = most;
      next.push({most, wish.right});
    }
  }

  for (auto& [right, price] : prices) price -= falls[right];
  return prices;
}

}  // namespace conclave

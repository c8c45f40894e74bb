// The best assignment: of agents to tasks, or of roles to agents, so that the sum of gains is largest. Exact, in
// integers, by LEMON's network simplex (Dezső, Jüttner, Kovács, "LEMON: an open source C++ graph template library",
// ENTCS 264, 2011), with the dual prices that prove it.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

namespace conclave {

/// A left and a right one that could be brought together, and what that gains.
struct Pairing {
  std::uint32_t left = 0;
  std::uint32_t right = 0;
  std::int64_t gain = 0;
};

/// How many partners a left one takes, and what the first `least` of them gain besides.
struct Places {
  std::int64_t most = 1;
  std::int64_t least = 0;
  std::int64_t bonus = 0;
};

struct Matching {
  std::int64_t gain = 0;            ///< without bonuses
  std::vector<std::size_t> chosen;  ///< positions in the pairings, ascending
  /// What one place more would gain; below 0, and at least -bonus, for a left one that has not its `least`. No pairing
  /// that is not chosen gains more than the prices of its two ends.
  std::map<std::uint32_t, std::int64_t> left_prices, right_prices;
};

/// Each takes one partner, unless `left` and `right` say otherwise of those that they name. Pairings that gain nothing
/// are left out. Requires gains of less than 2^40. The same pairings in the same order give the same assignment,
/// whichever of several best ones it is.
Matching best_assignment(const std::vector<Pairing>& pairings, const std::map<std::uint32_t, Places>& left = {},
                         const std::map<std::uint32_t, std::int64_t>& right = {});

}  // namespace conclave

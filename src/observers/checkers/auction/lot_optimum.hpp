// The best assignment of a lot, for the checker that judges the mechanisms. It shares no code with their solver.
//
// The Hungarian method (Kuhn 1955) finds the assignment. If a winner is absent, the best repair is one chain of moves:
// a free bidder takes a task, whose holder moves to another task, and so on up to the vacant one. One search for the
// longest paths (Bellman-Ford) therefore gives the optimum without each winner.
#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "core/ids.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

/// By bidder, the amount that each task of a lot saves; 0 where it makes no offer.
using LotSavings = std::map<AgentId, std::vector<Millionths>>;

class LotOptimum {
 public:
  /// Requires that each row has `tasks` entries. A task stays unassigned rather than lose money.
  LotOptimum(const LotSavings& savings, std::size_t tasks);

  /// The most that can be saved with at most one task for each bidder.
  Millionths total() const { return total_; }
  /// The amount by which total() would be less without this bidder.
  Millionths contribution(AgentId bidder) const;

 private:
  Millionths total_ = 0;
  std::map<AgentId, Millionths> contributions_;  ///< It has the bidders that hold a task in the optimum.
};

}  // namespace conclave

// The tasks that a CBBA agent cannot bid for any more, because their holders agreed while it was down or cut off.
#pragma once

#include <set>
#include <utility>
#include <vector>

#include "protocols/auction/cbba/bundle_consensus.hpp"

namespace conclave {

class BundleFinals {
 public:
  explicit BundleFinals(std::size_t tasks) : holders_(tasks, kNobody) {}

  bool empty() const { return agreed_.empty(); }
  bool has_agreed(AgentId neighbour) const { return agreed_.contains(neighbour); }

  /// Records the final table of a neighbour. Other neighbours send their own tables, so this one counts only for its
  /// sender and for agents that are further away. Requires that `neighbours` ascends, and one winner for each task.
  void add(AgentId self, AgentId from, const std::vector<AgentId>& winners, const std::vector<AgentId>& neighbours,
           BundleBeliefs& beliefs);
  /// For neighbours that stay silent, the final tables of the others count as well.
  void accept_reports(const std::set<AgentId>& heard, BundleBeliefs& beliefs);
  /// Makes the beliefs consistent with all recorded tables.
  void apply(BundleBeliefs& beliefs) const;

 private:
  std::set<AgentId> agreed_;
  /// The pairs of a task and its holder that the final tables of neighbours list, except this agent's own.
  std::set<std::pair<std::size_t, AgentId>> reported_;
  /// The final holder of each task, or kNobody if the task is still open.
  std::vector<AgentId> holders_;
};

}  // namespace conclave

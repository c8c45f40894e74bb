#include "protocols/auction/cbba/bundle_finals.hpp"

#include <limits>

namespace conclave {

void BundleFinals::add(AgentId self, AgentId from, const std::vector<AgentId>& winners,
                       const std::vector<AgentId>& neighbours, BundleBeliefs& beliefs) {
  const auto distant = [&](AgentId agent) {
    return agent != kNobody && agent != self && !std::binary_search(neighbours.begin(), neighbours.end(), agent);
  };

  agreed_.insert(from);
  for (std::size_t task = 0; task < holders_.size(); task++) {
    if (winners[task] == from || (distant(winners[task]) && holders_[task] == kNobody)) holders_[task] = winners[task];
    if (winners[task] != kNobody && winners[task] != self) reported_.emplace(task, winners[task]);
    if (distant(beliefs.winners[task])) beliefs.clear(task);
  }

  apply(beliefs);
}

void BundleFinals::accept_reports(const std::set<AgentId>& heard, BundleBeliefs& beliefs) {
  for (const auto& [task, holder] : reported_)
    if (holders_[task] == kNobody && !heard.contains(holder) && !has_agreed(holder)) holders_[task] = holder;
  apply(beliefs);
}

void BundleFinals::apply(BundleBeliefs& beliefs) const {
  if (empty()) return;
  for (std::size_t task = 0; task < holders_.size(); task++) {
    if (holders_[task] != kNobody) {
      beliefs.winners[task] = holders_[task];
      beliefs.bids[task] = std::numeric_limits<Millionths>::max();
    } else if (has_agreed(beliefs.winners[task])) {
      beliefs.clear(task);
    }
  }
}

}  // namespace conclave

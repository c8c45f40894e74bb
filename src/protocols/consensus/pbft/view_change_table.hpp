// The latest VIEW-CHANGE of each replica, with counts by view, so that an arrival takes no pass over all of them.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocols/consensus/pbft/messages.hpp"

namespace conclave {

class PbftViewChangeTable {
 public:
  explicit PbftViewChangeTable(std::uint32_t replicas) : replicas_(replicas) {}

  /// The latest view change of this replica, or nullptr.
  const PbftViewChangePtr& of(std::uint32_t rank) const {
    static const PbftViewChangePtr none;
    return latest_.empty() ? none : latest_[rank];
  }
  /// Replaces the latest view change of this replica.
  void put(std::uint32_t rank, const PbftViewChangePtr& change) {
    latest_.resize(replicas_);
    PbftViewChangePtr& latest = latest_[rank];
    if (latest && --counts_[latest->view] == 0) counts_.erase(latest->view);
    latest = change;
    counts_[change->view]++;
  }

  std::uint32_t count_for(std::uint64_t view) const {
    const auto found = counts_.find(view);
    return found == counts_.end() ? 0 : found->second;
  }
  std::uint32_t count_above(std::uint64_t view) const {
    std::uint32_t count = 0;
    for (auto later = counts_.upper_bound(view); later != counts_.end(); ++later) count += later->second;
    return count;
  }
  /// Requires count_above(view) > 0.
  std::uint64_t lowest_above(std::uint64_t view) const { return counts_.upper_bound(view)->first; }
  /// At most `most` view changes for this view, in order of rank.
  std::vector<PbftViewChangePtr> first_for(std::uint64_t view, std::uint32_t most) const {
    std::vector<PbftViewChangePtr> chosen;
    for (const PbftViewChangePtr& change : latest_)
      if (change && change->view == view && chosen.size() < most) chosen.push_back(change);
    return chosen;
  }

 private:
  std::uint32_t replicas_;
  /// The latest view change of each replica, by rank. It is empty until the first view change.
  std::vector<PbftViewChangePtr> latest_;
  /// The number of entries of `latest_` for each view.
  std::map<std::uint64_t, std::uint32_t> counts_;
};

}  // namespace conclave

// How equivocating replicas divide their group. All those with the same `share` compute the same division.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/random.hpp"
#include "core/roster.hpp"
#include "core/stake.hpp"

namespace conclave {

class RivalCamps {
 public:
  enum class Camp : std::uint8_t { first, second, accomplices, clients };

  /// The second camp has `share` of the honest weight, rounded down, and at least one replica unless `share` is 0. A
  /// draw for each replica would often leave one camp of a small group empty, or too small for a quorum.
  RivalCamps(std::string_view behaviour, Probability share, const Deployment& deployment)
      : group_(deployment.group.agents), camps_(group_.count, Camp::first) {
    const Stake stake(deployment.group);
    const Stream order(deployment.seed, "rival camps");

    std::vector<std::pair<std::uint64_t, std::uint32_t>> honest;  // Each entry is a random key and a rank.
    std::uint64_t honest_weight = 0, accomplice_weight = 0;
    for (std::uint32_t rank = 0; rank < group_.count; rank++) {
      const AgentId id = group_[rank];
      if (id != deployment.self && deployment.roster.truthful(id)) {
        honest.emplace_back(order.at(rank), rank);
        honest_weight += stake.weight(rank);
      } else if (id == deployment.self ||
                 std::ranges::count(deployment.roster.planned_faults(id), behaviour, &PlannedFault::behaviour) > 0) {
        camps_[rank] = Camp::accomplices;
        accomplice_weight += stake.weight(rank);
      }
    }
    can_fork_ = accomplice_weight > stake.most_faulty();

    std::ranges::sort(honest);
    const double wanted = share.value() * static_cast<double>(honest_weight);
    std::uint64_t taken = 0;
    for (const auto& [key, rank] : honest) {
      if (static_cast<double>(taken + stake.weight(rank)) > wanted) continue;
      camps_[rank] = Camp::second;
      taken += stake.weight(rank);
    }
    if (taken == 0 && wanted > 0) camps_[honest.front().second] = Camp::second;
  }

  /// The replica itself is among the accomplices.
  Camp of(AgentId id) const { return group_.contains(id) ? camps_[group_.rank(id)] : Camp::clients; }
  /// True if the accomplices have at least a third of the weight.
  bool can_fork() const { return can_fork_; }

 private:
  AgentRange group_;
  std::vector<Camp> camps_;  ///< The index is the rank.
  bool can_fork_ = false;
};

}  // namespace conclave

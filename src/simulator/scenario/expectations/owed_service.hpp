// The work that each instance owes, and the check that answers for it. A protocol can keep its promises of safety by
// doing nothing, and those of liveness by reporting failures, so one of its checks must also require service.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct OwedService {
  std::string_view kind;      ///< the kind of work; empty for the kinds that protocols mark without the trait `serves`
  std::size_t owner = 0;      ///< the position of a group to which the work is offered
  std::size_t check = 0;      ///< the position of the responsible check in Scenario::checks
  bool has_liveness = false;  ///< that check is one of liveness
  std::string_view family{};
  std::vector<std::size_t> groups{};  ///< the positions of the instance's groups, in ascending order
  /// The instance's groups that only work for others. If it has none, its agents are peers, and all are servers.
  std::vector<AgentRange> servers{};
  /// for each group, whether it belongs to another instance, so that its faults cannot affect this one
  std::vector<bool> is_apart{};
};

/// One entry for each instance and kind of work, if a check answers for it.
std::vector<OwedService> owed_services(const Scenario& scenario);

}  // namespace conclave

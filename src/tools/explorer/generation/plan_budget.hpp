// The lasting faults that a group with planned configurations tolerates. Other faults can delay a change for any time,
// so a replica counts in every configuration that it belongs to, whenever it fails.
#pragma once

#include <cstdint>

#include "core/roster.hpp"
#include "tools/explorer/deviation.hpp"

namespace conclave {

struct PlanBudget {
  Group group;                ///< has a plan
  AgentSet faulty = 0;        ///< the members that the scenario makes faulty
  std::uint32_t unknown = 0;  ///< further faulty members that are chosen during the run; they count as the heaviest

  /// True if every configuration tolerates these agents too, and `any` further ones.
  bool tolerates(AgentSet agents, std::uint32_t any = 0) const;
  /// The size of a tolerated subset that is filled greedily, from the smallest share of the configurations on.
  std::uint32_t most_of(AgentSet candidates) const;
  /// The replicas for which a change may wait, because it adds them. A Byzantine protocol can wait for no single one.
  AgentSet awaited() const;
};

}  // namespace conclave

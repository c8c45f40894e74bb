// What a run with very many agents will hold of memory, told by runs of the same scenario with fewer. Where each agent
// keeps something of each other one, that is far more than one expects, and the system ends whoever runs out of it.
#pragma once

#include <cstdint>
#include <optional>

#include "run/trials/given_scenario.hpp"

namespace conclave {

struct MemoryEstimate {
  std::uint64_t needed_bytes = 0;  ///< when it has got somewhere; it may hold more later
  std::uint64_t free_bytes = 0;    ///< on this machine, or for this container
  bool may_fit() const { return needed_bytes / kCertainty <= free_bytes; }
  bool fits() const { return needed_bytes <= free_bytes; }

  /// Estimates from small runs were up to twelve times too high, where what agents keep of each other has an end.
  static constexpr std::uint64_t kCertainty = 20;
};

/// Nothing if the scenario fits the free memory whatever its agents keep, or cannot be run with fewer agents. Takes
/// some seconds at most. `scenario` is what `given` loads with `overrides`.
std::optional<MemoryEstimate> estimate_memory(const GivenScenario& given, const Overrides& overrides,
                                              const Scenario& scenario);

/// True if agents are external programs. Those get no trial runs, because they may have effects outside the simulation.
bool runs_programs(const Scenario& scenario);

}  // namespace conclave

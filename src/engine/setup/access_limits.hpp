// The limits that a scenario's faults will put on the bandwidth of access links.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/options/time_window.hpp"
#include "core/roster.hpp"
#include "core/units.hpp"
#include "engine/network/link_faults.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

/// The members of a group that faults keep from voting.
struct AbsentVoters {
  std::set<AgentId> known;
  /// The number of further ones, which only the run will show.
  std::uint32_t leaders = 0;
};

/// Selects faults by the period in which they act.
using PeriodFilter = std::function<bool(TimeWindow)>;

class AccessLimits {
 public:
  /// `placed` gives each agent's host.
  AccessLimits(const Scenario& scenario, const std::vector<std::string>& host_names,
               const std::vector<std::uint32_t>& placed);

  bool empty() const { return limits_.empty(); }

  /// The limit on the slowest member of the group's fastest quorum, or nothing if that quorum has no limit. All limits
  /// that `counts` selects are taken to hold at the same time.
  std::optional<Bandwidth> unavoidable(const Group& group, const AbsentVoters& absent,
                                       const PeriodFilter& counts) const;

 private:
  struct Limit {
    Bandwidth bandwidth;
    TimeWindow window;
    LinkScope scope;
  };

  std::vector<Limit> limits_;
};

}  // namespace conclave

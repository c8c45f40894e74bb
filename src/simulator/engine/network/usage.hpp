// Measures how much of hosts and links a run has used, and how long messages waited for them. These metrics show the
// bottleneck.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "simulator/engine/executor.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/trace/counters/usage_history.hpp"

namespace conclave {

/// Takes the samples of a UsageHistory. The first is at the first offer. The others follow the last offer, before which
/// the work cannot end, and their number grows with the logarithm of the run's length.
class UsageSampler {
 public:
  /// Borrows both arguments.
  UsageSampler(Simulation& simulation, const std::vector<simgrid::s4u::Host*>& hosts);

  /// The time of the sample after the one at `previous`, as a multiple of `window`.
  Time next_sample(Time previous, Duration window) const;
  /// Requires that everything before `now` has been handled, and nothing later.
  void sample(Time now, Executor& executor);
  /// Writes the use in the whole run into its metrics.
  void conclude(Executor& executor, Metrics& metrics);

 private:
  UsageHistory::Sample busy_times(Time until, Executor& executor);
  void add_core_links(Time until, Executor& executor, UsageHistory::Sample& sample);
  void add_cut_off_arrivals(Time until, UsageHistory::Sample& sample) const;
  std::size_t position_of_link(const std::string& name);
  /// Returns the figures of the hosts that do not depend on a period, and sets the mean waits of `metrics`.
  std::vector<HostUse> sum_up_hosts(Time until, Metrics& metrics) const;
  void describe_queues(Time until, Metrics& metrics);

  Simulation& simulation_;
  const std::vector<simgrid::s4u::Host*>& hosts_;
  Time first_offer_ = kStartOfRun;
  Time last_offer_ = kStartOfRun;
  std::vector<TrunkUse> links_;                        ///< the links are in the order of their first use
  std::map<std::string, std::size_t> link_positions_;  ///< the position in `links_` of each link's name
  UsageHistory history_;
};

}  // namespace conclave

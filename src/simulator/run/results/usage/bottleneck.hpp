// Ranks the links, processors, disks and executors of a run by their utilisation. Each text on a bottleneck asks here.
//
// Links and message handling count with the mean of a host's agents, unless these share them through flows or
// `processors: shared`.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/roster.hpp"
#include "simulator/trace/counters/metrics.hpp"

namespace conclave {

class DiskObserver;
class ExecutorLedger;
struct Placement;

struct ResourceUse {
  enum class Kind : std::uint8_t { uplink, downlink, handling, cpu, core_link, disk, executor };

  Kind kind = Kind::disk;
  std::string owner{};  ///< a host, a core link, or the agent of a disk or an executor
  /// From 0 to 1. If the agents of a host have several links or processors, this is their mean.
  double utilisation = 0;
  Duration waited{};  ///< the total queueing delay at the host, divided by the number of those resources

  std::string_view kind_text() const;
  /// True for a disk or an executor. The metrics do not have these, because only events show their use.
  bool is_device() const { return kind == Kind::disk || kind == Kind::executor; }
  /// True if the resource was busy nearly all the time.
  bool is_saturated() const;
  /// True if it was saturated in at least a part of the measured period.
  bool is_saturated_at_times(TimeWindow period) const;
};

/// Returns the busiest executor of the roster's groups.
ResourceUse busiest_executor(const ExecutorLedger& executors, const Roster& roster, TimeWindow period);

/// Returns the busier of the two. The disk wins a tie.
inline ResourceUse busier_device(const ResourceUse& disk, const ResourceUse& executor) {
  return executor.utilisation > disk.utilisation ? executor : disk;
}

/// Returns the busiest of the metrics' eligible resources and this device, which wins a tie. Its utilisation is 0 if
/// none was used.
ResourceUse busiest_resource(const Metrics& metrics, ResourceUse device = {},
                             const std::function<bool(const ResourceUse&)>& is_eligible = {});

/// Ranks the resources of a part of a run, as busiest_resource() does for a whole run.
class PartResources {
 public:
  /// Requires metrics that still have their usage history. Borrows the other arguments; the pointers may be null.
  PartResources(const Metrics& metrics, const Placement& placement, const DiskObserver* disks,
                const ExecutorLedger* executors)
      : usage_(metrics.usage), placement_(placement), disks_(disks), executors_(executors) {}

  /// Returns the busiest of the resources that the roster's groups use, in a period within the run.
  ResourceUse busiest(const Roster& roster, TimeWindow period) const;
  /// Returns the use of these groups' hosts. The period is cut at the run's last event.
  std::vector<HostUse> hosts(std::span<const Group* const> groups, TimeWindow period) const;
  const Placement& placement() const { return placement_; }

 private:
  std::shared_ptr<const UsageHistory> usage_;
  const Placement& placement_;
  const DiskObserver* disks_;
  const ExecutorLedger* executors_;
};

}  // namespace conclave

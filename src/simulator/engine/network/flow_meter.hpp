// Measures for how long flows keep their links busy. The bytes that a flow has carried count at the capacity that each
// link had at that time. So all flows are read whenever a capacity changes, and also at the end of each slice of load.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "observers/ledgers/link_contention.hpp"
#include "simulator/engine/network/load_slices.hpp"
#include "simulator/trace/counters/usage_history.hpp"

namespace conclave {

class FlowMeter {
 public:
  struct Flow {
    std::uint32_t from_host = 0;
    std::uint32_t to_host = 0;
    std::vector<std::uint32_t> links;  ///< The links of its route, as numbered by add_link().
    double bytes = 0;
    /// Returns the bytes that are left at a time, which is never before the flow's latest change of rate.
    std::function<double(Time)> bytes_left;
  };
  struct CoreUse {
    std::string link;
    UsageHistory::Busy busy;
    LoadSlices<double> busy_s;
  };

  /// Adds a link, which gets the next number from 0. Capacities are in bytes per second.
  void add_link(double capacity) { links_.push_back({capacity}); }
  /// Lists a link among the core links from now on. Further calls for it have no effect.
  void mark_core(std::uint32_t link, const std::string& name);
  void set_capacity(std::uint32_t link, double capacity, Time now);

  /// Requires a key that no flow in progress has.
  void begin(std::uint32_t key, Flow flow, Time now);
  void end(std::uint32_t key, double bytes_left, Time now);
  /// Reads the flows at the ends of all slices up to this time. Call it before any rate changes at that time.
  void advance(Time until);
  /// Brings the results up to this time.
  void read(Time now);
  /// Reads the flows in progress for the last time, and forgets them.
  void close(Time now);

  bool is_unused() const { return links_.empty(); }
  /// The use of a host's link in one direction. If the host has several links, the busiest one counts.
  UsageHistory::Busy host_use(std::uint32_t host, UsageHistory::HostResource direction) const;
  std::vector<CoreUse> core_uses() const;
  const LinkContention& contention() const { return contention_; }

 private:
  static constexpr std::uint32_t kNoCore = UINT32_MAX;
  struct Link {
    double capacity;
    std::uint32_t flows = 0;
    std::uint32_t core = kNoCore;  ///< The link's position in `cores_`.
  };
  struct Core {
    std::uint32_t link;
    CoreUse use;
    // The current period ends with the slice, or with the link's last flow.
    Time period_begins{};
    double busy_before_period_s = 0;
    bool was_shared_in_period = false;
  };
  struct MeteredFlow {
    Flow flow;  ///< Its `bytes` are those that were left at the latest reading.
    UsageHistory::Busy* sending;
    UsageHistory::Busy* receiving;
  };

  void read_flows(Time now);
  void charge(MeteredFlow& metered, double bytes_left, Time now);
  void begin_period(Core& core, Time now);

  std::vector<Link> links_;
  std::vector<Core> cores_;
  std::map<std::uint32_t, MeteredFlow> flows_;
  /// The key is a host, a direction, and a link at which routes of that host end.
  std::map<std::tuple<std::uint32_t, UsageHistory::HostResource, std::uint32_t>, UsageHistory::Busy> ends_;
  LinkContention contention_;
  Time read_at_{};
  Time slice_ends_{kLoadSlice};
};

}  // namespace conclave

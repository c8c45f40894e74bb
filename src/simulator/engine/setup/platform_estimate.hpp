// The estimate that protocols get (core/estimate.hpp), computed from the platform and the placement of the agents.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/clock_tolerance.hpp"
#include "core/estimate.hpp"
#include "core/offers.hpp"
#include "simulator/engine/network/link_faults.hpp"
#include "simulator/engine/network/loopbacks.hpp"
#include "simulator/engine/platform/route_table.hpp"
#include "simulator/engine/setup/access_limits.hpp"
#include "simulator/engine/setup/deployment_description.hpp"
#include "simulator/engine/setup/link_sharing.hpp"
#include "simulator/engine/workload/workloads.hpp"

namespace conclave {

class PlatformEstimate final : public NetworkEstimate {
 public:
  struct Host {
    double speed;  ///< operations per second of one core
    std::uint32_t cores;
  };
  /// The route between two different hosts, or nothing if there is none.
  using RouteSampler = std::function<std::optional<SampledRoute>(std::uint32_t from, std::uint32_t to)>;
  /// Finds the options that options() returns.
  using OptionsFinder = std::function<const Value*(std::string_view group, std::string_view component)>;

  /// `placed` gives each agent's host. `sample` is used only if routes are looked up on demand. References are
  /// borrowed.
  PlatformEstimate(const DeploymentDescription& deployment, std::shared_ptr<const Workloads> workloads,
                   const RouteTable& routes, std::map<std::uint32_t, Loopback> declared_loopbacks,
                   std::vector<Host> hosts, const std::vector<std::string>& host_names,
                   std::vector<std::uint32_t> placed, RouteSampler sample, CrossedLinks links,
                   OptionsFinder find_options);

  AgentsEstimate of(AgentRange agents) const override;
  PathEstimate between(AgentRange senders, AgentRange receivers) const override;
  const Value* options(std::string_view group, std::string_view component) const override {
    return find_options_(group, component);
  }
  OfferSchedule offers(AgentId id) const override;
  const OfferedLoad* load(AgentId id) const override;
  ClockBounds clock_bounds(AgentId id) const override;
  bool perfect_clocks() const override { return perfect_clocks_; }
  Duration latency(AgentId from, AgentId to) const override;
  std::vector<const Group*> groups_naming(const Roster& roster, const Group& group) const override;

 private:
  /// Consecutive groups, by their positions in the scenario: [first, second).
  using GroupSpan = std::pair<std::size_t, std::size_t>;

  /// The agents of a span that are in one zone of the route table.
  struct ZoneShare {
    std::uint32_t zone = 0;
    std::uint32_t host = 0;  ///< the host of the first agent in the zone
    bool one_host = true;
    std::uint64_t agents = 0;
    Duration worst_up{}, worst_down{};
    double total_up_ns = 0, total_down_ns = 0;
  };
  struct Summary {
    AgentsEstimate costs;
    std::vector<ZoneShare> zones;
    /// The hosts of the span that have a declared loopback.
    std::set<std::uint32_t> looped_hosts;
    /// The bandwidth that permanent limits and other shards leave to each agent. 0 means unlimited.
    Bandwidth limit{0};
  };
  struct Delays {
    Duration worst{};
    double total_ns = 0;  ///< the sum of the latencies of all pairs
    double pairs = 0;
    SerialisationRate slowest;
    double segment_loss = 0;
    PathEstimate::SharedRates shared;
  };
  /// A permanent fault that loses TCP's segments independently.
  struct RandomLoss {
    const LinkFault* fault;
    double rate;
    LinkScope scope;
  };

  GroupSpan span_of(AgentRange agents) const;
  AgentRange agents_of(GroupSpan span) const;
  Duration loopback_latency(std::uint32_t host) const;
  double segment_loss(AgentRange senders, AgentRange receivers) const;
  // These methods require the lock.
  /// The extremes of the groups to which the agents belong.
  AgentsEstimate of_groups(AgentRange agents) const;
  const Summary& summary(GroupSpan span) const;
  const Delays& delays(GroupSpan from, GroupSpan to) const;
  void add_costs(const GroupSection& group, std::uint32_t host, AgentsEstimate& costs) const;
  void add_workload(std::size_t position, AgentsEstimate& costs) const;
  SerialisationRate access_rate(std::uint32_t host) const;
  std::optional<RouteTable::Core> route_between(const ZoneShare& from, const ZoneShare& to) const;

  const DeploymentDescription deployment_;
  const std::shared_ptr<const Workloads> workloads_;
  const bool perfect_clocks_;
  const RouteTable& routes_;
  const std::map<std::uint32_t, Loopback> declared_loopbacks_;  ///< by host
  const std::vector<Host> hosts_;
  const std::vector<std::uint32_t> placed_;
  const RouteSampler sample_;
  const OptionsFinder find_options_;
  std::vector<std::uint32_t> agents_on_;  ///< the number of agents on each host
  const AccessLimits access_limits_;
  std::vector<RandomLoss> losses_;
  /// The positions of the groups that groups_naming() returns, by the name of its argument.
  std::map<std::string_view, std::set<std::size_t>> naming_;

  mutable std::mutex mutex_;  // agents that restart without state are constructed on the executor's threads
  mutable LinkSharing sharing_;
  mutable std::map<GroupSpan, Summary> summaries_;
  mutable std::map<std::pair<GroupSpan, GroupSpan>, Delays> delays_;
};

}  // namespace conclave

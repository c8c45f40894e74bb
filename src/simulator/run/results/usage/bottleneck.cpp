#include "simulator/run/results/usage/bottleneck.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "observers/ledgers/executor_ledger.hpp"
#include "simulator/engine/platform/placement.hpp"
#include "simulator/run/results/usage/disk_use.hpp"
#include "simulator/trace/counters/usage_history.hpp"

namespace conclave {

std::string_view ResourceUse::kind_text() const {
  static constexpr std::array kTexts{"uplink", "downlink", "message handling", "CPU", "core link", "disk", "executor"};
  return kTexts.at(static_cast<std::size_t>(kind));
}

bool ResourceUse::is_saturated() const {
  constexpr double kSaturated = 0.9;
  return utilisation >= kSaturated;
}

bool ResourceUse::is_saturated_at_times(TimeWindow period) const {
  // The resource was busy for at least this share, and the total queueing delay was at least this multiple of its busy
  // time. With random arrivals, that multiple means a utilisation of about 90%.
  constexpr double kBusyLeast = 0.1;
  constexpr double kQueuedPerBusy = 4;
  const double length = seconds(period.until - period.from);
  return is_saturated() || (utilisation >= kBusyLeast && seconds(waited) >= kQueuedPerBusy * utilisation * length);
}

ResourceUse busiest_executor(const ExecutorLedger& executors, const Roster& roster, TimeWindow period) {
  const auto [replica, share] = executors.busiest(roster, period);
  return {ResourceUse::Kind::executor, replica == kNobody ? std::string() : roster.name(replica), share};
}

ResourceUse busiest_resource(const Metrics& metrics, ResourceUse device,
                             const std::function<bool(const ResourceUse&)>& is_eligible) {
  using Kind = ResourceUse::Kind;
  ResourceUse most = std::move(device);
  const auto consider = [&](Kind kind, const std::string& owner, double utilisation, Duration waited) {
    if (utilisation <= most.utilisation) return;
    ResourceUse use{kind, owner, utilisation, waited};
    if (!is_eligible || is_eligible(use)) most = std::move(use);
  };

  for (const HostUse& host : metrics.hosts) {
    consider(Kind::uplink, host.host, host.sending, host.backlogged);
    consider(Kind::downlink, host.host, host.receiving, host.backlogged);
    consider(Kind::handling, host.host, host.handling / host.processors, host.backlogged / host.processors);
    consider(Kind::cpu, host.host, host.computing, {});
  }
  for (const TrunkUse& link : metrics.links)
    if (link.can_delay) consider(Kind::core_link, link.link, link.mean, {});

  most.utilisation = std::min(most.utilisation, 1.0);
  return most;
}

ResourceUse PartResources::busiest(const Roster& roster, TimeWindow period) const {
  std::set<std::string_view> hosts;
  std::set<std::uint32_t> zones;
  for (const Group& group : roster.groups())
    for (const AgentId id : group.agents) {
      const std::uint32_t host = placement_.host_of_agent[index(id)];
      hosts.insert(placement_.hosts[host]);
      zones.insert(placement_.zones.of_host[host]);
    }
  const bool may_cross_core = zones.size() > 1 || placement_.zones.names.size() == 1;

  Metrics metrics;
  if (usage_) usage_->measure(period, metrics);
  const ResourceUse device = busier_device(disks_ ? disks_->busiest(roster, period) : ResourceUse(),
                                           executors_ ? busiest_executor(*executors_, roster, period) : ResourceUse());
  return busiest_resource(metrics, device, [&](const ResourceUse& use) {
    return use.kind == ResourceUse::Kind::core_link ? may_cross_core : hosts.contains(use.owner);
  });
}

std::vector<HostUse> PartResources::hosts(std::span<const Group* const> groups, TimeWindow period) const {
  if (!usage_) return {};
  std::set<std::string_view> names;
  for (const Group* group : groups)
    for (const AgentId id : group->agents) names.insert(placement_.hosts[placement_.host_of_agent[index(id)]]);

  Metrics metrics;
  usage_->measure({period.from, std::min(period.until, usage_->end())}, metrics);
  std::erase_if(metrics.hosts, [&](const HostUse& use) { return !names.contains(use.host); });
  return std::move(metrics.hosts);
}

}  // namespace conclave

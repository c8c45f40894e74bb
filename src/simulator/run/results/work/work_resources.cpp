#include "simulator/run/results/work/work_resources.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <string_view>

#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/offers.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/run/results/usage/resource_names.hpp"

namespace conclave {

std::vector<const Group*> WorkResources::family_groups(const WorkAccount& account, Time end) const {
  const auto family_of = [](const Group& group) {
    const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
    return protocol ? std::string_view(protocol->family) : std::string_view();
  };

  std::set<AgentId> owners;
  account.each(end, [&](const WorkUnit& unit) { owners.insert(unit.owner); });
  owners.erase(kNobody);

  std::set<std::string_view> families;
  for (const AgentId owner : owners) families.insert(family_of(facts_.roster.whole().group_of(owner)));
  std::vector<const Group*> groups;
  for (const Group& group : facts_.roster.groups())
    if (families.contains(family_of(group))) groups.push_back(&group);
  return groups;
}

Bottleneck WorkResources::named(const ResourceUse& use) const {
  Bottleneck found{.name = resource_name(use, resources_.placement(), facts_.roster.whole()),
                   .utilisation = use.utilisation,
                   .kind = use.kind};
  if (use.kind == ResourceUse::Kind::core_link) {
    found.core_link = use.owner;
  } else if (!use.is_device()) {
    found.host = use.owner;
  }

  if (const std::vector<AgentId> users = agents_using(use, resources_.placement()); !users.empty())
    found.user = users.front();
  return found;
}

// Utilisation alone shows no overload, because smaller batches fill the spare time of a processor or disk, and one
// worker of a pool can be busy while others are idle. So the mean length of the queue, by Little's law, must exceed the
// standard deviation of the number of arrivals, as the rise of the backlog does.
std::optional<Bottleneck> WorkResources::congested(const WorkAccount& account, Time end) const {
  constexpr double kUtilisationLeast = 0.9;
  const TimeWindow offers = account.offer_period(end);
  const double queue_least = std::sqrt(static_cast<double>(account.count(end).offered));
  const std::vector<const Group*> groups = family_groups(account, end);

  // The resource can be idle at first, for example until a leader is elected.
  for (const Time from : {offers.from, offers.from + (offers.until - offers.from) / 2}) {
    Metrics metrics;
    metrics.hosts = resources_.hosts(groups, {from, offers.until});
    const ResourceUse most = busiest_resource(metrics, {}, [&](const ResourceUse& use) {
      return seconds(use.waited) > queue_least * seconds(offers.until - offers.from);
    });
    if (most.utilisation >= kUtilisationLeast) return named(most);
  }
  return std::nullopt;
}

std::optional<Bottleneck> WorkResources::rotating_uplinks(const WorkAccount& account, Time end) const {
  constexpr double kUtilisationLeast = 0.6;  // no leader sends while the replicas vote
  // The next leader can begin once two thirds have a proposal. More overlap means that replicas relay the proposals.
  constexpr double kOverlapMost = 1.5;
  constexpr std::uint64_t kSignatureBytes = 64;

  const TimeWindow period{account.offer_period(end).from, account.active_until(end)};
  const std::string_view kind = account.kind().name;
  const auto sends_kind = [&](const Group& group) { return is_requesting_client(group) && served_by(group) == kind; };
  if ((kind != kRequestsWork && std::ranges::none_of(facts_.roster.groups(), sends_kind)) ||
      period.until <= period.from)
    return std::nullopt;

  std::map<AgentId, WorkCount> counts;
  account.each(end, [&](const WorkUnit& unit) {
    WorkCount& count = counts[unit.owner];
    count.offered++;
    count.completed += unit.state == WorkState::completed;
  });

  std::uint64_t payload_bytes = 0;
  for (const auto& [owner, count] : counts) {
    const OfferedLoad* load = owner == kNobody ? nullptr : facts_.estimate.load(owner);
    if (!load) continue;

    // A client's bundles share the bytes of all its transactions.
    std::uint64_t bytes = load->mean_payload_bytes();
    if (kind == kRequestsWork && bundles_its_work(facts_.roster.group_of(owner)))
      bytes = bytes * facts_.estimate.offers(owner).before(end) / count.offered;
    payload_bytes += count.completed * (bytes + kSignatureBytes);
  }

  for (const Group& group : facts_.roster.groups()) {
    const ReplicaTraits& traits = traits_of(ProtocolKind::kName, group.protocol).replica;
    if (!traits.rotates_leader || traits.every_replica_proposes || group.agents.count < 2) continue;
    double sending = 0;
    for (const HostUse& host : resources_.hosts(std::vector{&group}, period)) sending += host.sending;

    // Replicas send votes and replies at the same time, so only the signed payloads count.
    const Duration proposing = facts_.estimate.of(group.agents).transmission(payload_bytes * (group.agents.count - 1));
    const double utilisation = std::min(sending, seconds(proposing) / seconds(period.until - period.from));
    if (utilisation >= kUtilisationLeast && utilisation <= kOverlapMost)
      return Bottleneck{.name = fmt::format("the uplink of each leader of `{}` in its turn", group.name),
                        .utilisation = std::min(utilisation, 1.0),
                        .user = group.agents.first};
  }
  return std::nullopt;
}

}  // namespace conclave

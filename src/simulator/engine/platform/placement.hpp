// Which agent lives on which host, and which hosts a pattern means.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/engine/platform/platform.hpp"
#include "simulator/scenario/placement_order.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// The innermost zones that have hosts, such as regions or racks, in the order of their first hosts.
struct HostZones {
  std::vector<std::string> names;
  std::vector<std::uint32_t> of_host;
};

struct Placement {
  std::vector<std::string> hosts;
  HostZones zones;
  std::vector<std::uint32_t> host_of_agent;
};

/// Applies place_agents() to the result of sorted_hosts().
Placement placement_on(const Scenario& scenario, const std::vector<simgrid::s4u::Host*>& hosts);
/// The same for hosts that need not exist yet.
Placement placement_among(const Scenario& scenario, const std::vector<HostInZone>& hosts);

/// True if `pattern`, in which `*` stands for any text, matches the whole of `name`.
bool matches(std::string_view pattern, std::string_view name);

/// The hosts that a pattern matches, as indices. Throws PlatformError if there are none, and says who asks for them.
std::vector<std::uint32_t> hosts_called(std::string_view pattern, const std::vector<std::string>& hosts,
                                        std::string_view who_asks);

/// The host of every agent, as indices into `hosts`. A group that names its hosts takes them in turn; the others take
/// all hosts in turn, one group after the other. The name of a region stands for its next host in turn, over all
/// groups. separate_agents() then resolves collisions. Throws PlatformError if a pattern matches no host.
std::vector<std::uint32_t> place_agents(const Scenario& scenario, const std::vector<std::string>& hosts,
                                        const HostZones& zones);

/// A note for each entry of `outages` whose hosts have no agent.
std::vector<std::string> unused_outages(const Scenario& scenario, const Placement& placement);

}  // namespace conclave

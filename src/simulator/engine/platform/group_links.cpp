#include "simulator/engine/platform/group_links.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <simgrid/s4u.hpp>

#include "core/text/wording.hpp"
#include "simulator/scenario/groups/access_link.hpp"

namespace conclave {

namespace {

bool have_equal_links(const GroupSection& first, const GroupSection& second) {
  const auto link_of = [](const GroupSection& group) {
    return group.access_link ? *group.access_link : AccessLinkSection();
  };
  const AccessLinkSection a = link_of(first), b = link_of(second);
  return a.from_host() == b.from_host() && a.to_host() == b.to_host() && a.latency == b.latency;
}

void set_link_direction(const std::string& name, std::optional<Bandwidth> bandwidth, std::optional<Duration> latency) {
  simgrid::s4u::Link* link = simgrid::s4u::Link::by_name(name);
  if (bandwidth) link->set_bandwidth(static_cast<double>(bandwidth->bits_per_second) / 8);
  if (latency) link->set_latency(seconds(*latency));
}

}  // namespace

void set_group_links(const Scenario& scenario, const std::vector<simgrid::s4u::Host*>& hosts,
                     const std::vector<std::uint32_t>& placed) {
  if (std::ranges::none_of(scenario.groups, [](const GroupSection& group) { return group.access_link != nullptr; }))
    return;

  std::vector<const GroupSection*> occupants(hosts.size());
  for (std::size_t position = 0; position < scenario.groups.size(); position++) {
    const GroupSection& group = scenario.groups[position];
    for (const AgentId id : scenario.roster.groups()[position].agents) {
      const std::uint32_t host = placed[index(id)];
      const std::string& name = hosts[host]->get_name();
      if (const GroupSection* earlier = occupants[host]) {
        if (have_equal_links(*earlier, group)) continue;
        throw PlatformError(
            fmt::format("the groups `{}` and `{}` differ in `access_link`, but share the host `{}`; expected a host "
                        "for each of the {} (the platform has {}), or separate `hosts` for these groups",
                        earlier->name, group.name, name, counted(placed.size(), "agent"), hosts.size()));
      }

      occupants[host] = &group;
      if (!group.access_link) continue;
      set_link_direction(name + ".link_UP", group.access_link->from_host(), group.access_link->latency);
      set_link_direction(name + ".link_DOWN", group.access_link->to_host(), group.access_link->latency);
    }
  }
}

}  // namespace conclave

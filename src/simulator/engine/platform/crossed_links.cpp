#include "simulator/engine/platform/crossed_links.hpp"

#include <map>
#include <simgrid/s4u.hpp>

#include "simulator/engine/platform/graph_platform.hpp"
#include "simulator/engine/platform/wifi_rates.hpp"

namespace conclave {

CrossedLinks crossed_links(const std::vector<simgrid::s4u::Host*>& hosts, const ChangingLinks& changing) {
  using simgrid::s4u::Link;
  using KnownLinks = std::map<const Link*, CrossedLink>;  // only looked up

  return [hosts, &changing, known = KnownLinks()](std::uint32_t from, std::uint32_t to) mutable {
    std::vector<CrossedLink> crossed;
    std::vector<Link*> links;
    double latency = 0;
    try {
      find_route(*hosts[from], *hosts[to], links, latency);
    } catch (const std::exception&) {
      return crossed;  // a broken route is an error only when a message takes it
    }

    for (const Link* link : links) {
      if (link->get_sharing_policy() == Link::SharingPolicy::FATPIPE) continue;
      const auto [entry, fresh] = known.try_emplace(link);
      if (fresh)
        entry->second = {.number = static_cast<std::uint32_t>(known.size()),
                         .bits_per_second = 8 * changing.most_bandwidth(link->get_name(), nominal_bandwidth(*link))};
      crossed.push_back(entry->second);
    }
    return crossed;
  };
}

}  // namespace conclave

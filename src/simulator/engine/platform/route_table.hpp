// Reading the route table off a SimGrid platform.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "simulator/engine/network/changing_links.hpp"
#include "simulator/engine/network/routes.hpp"
#include "simulator/engine/platform/platform.hpp"

namespace conclave {

/// What a link of the platform carries.
struct LinkUse {
  std::vector<std::uint32_t> up;                                    ///< hosts whose access link it is, outwards
  std::vector<std::uint32_t> down;                                  ///< and inwards
  std::vector<std::pair<std::uint32_t, std::uint32_t>> zone_pairs;  ///< it lies between these zones of the route table
};

/// Whether the hosts of a zone are known to differ only in their access links, as on a generated platform. If not, the
/// table is checked against several routes of each host, which takes most of the time. With `none`, as in a
/// graph, each host has an access link and is a zone of its own.
enum class ZoneRegularity : std::uint8_t { unknown, known, none };

/// The access links that get a shared queue beside their agents' own.
struct SharedCards {
  std::vector<char> hosts{};  ///< True for each host with several agents. The list may be empty.
  bool if_half_duplex = false;
};

/// The table for the hosts that are used (by index), with links that change at their best. Fills in what the links
/// named in `uses` carry. Throws PlatformError when a link has no bandwidth.
RouteTable read_routes(const std::vector<simgrid::s4u::Host*>& hosts, const std::vector<char>& used,
                       const ChangingLinks& changing, std::map<std::string, LinkUse>& uses,
                       ZoneRegularity regularity = ZoneRegularity::unknown, const SharedCards& shared = {});

/// Adds a route to a table on demand, and the pair of zones to those links in `uses` that it takes. Throws
/// PlatformError when there is none.
void look_up_route(RouteTable& table, const std::vector<simgrid::s4u::Host*>& hosts, std::uint32_t from,
                   std::uint32_t to, const ChangingLinks& changing, std::map<std::string, LinkUse>& uses);

struct SampledRoute {
  RouteTable::Core whole;  ///< its latency and its slowest link
  SerialisationRate first_link;
};

/// Reads one route without changing any table. Returns nothing if the hosts have no route.
std::optional<SampledRoute> sample_route(const simgrid::s4u::Host& from, const simgrid::s4u::Host& to,
                                         const ChangingLinks& changing);

}  // namespace conclave

#include "simulator/engine/platform/graph_platform.hpp"

#include <fmt/format.h>

#include <set>
#include <simgrid/s4u.hpp>
#include <utility>

#include "simulator/engine/platform/graph_routes.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/engine/platform/zones.hpp"

namespace conclave {

namespace {

namespace sg = simgrid::s4u;

/// The graph as SimGrid has it.
struct BuiltGraph {
  explicit BuiltGraph(std::shared_ptr<const PlatformGraph> given) : graph(std::move(given)), routes(*graph) {}

  /// Returns the route with the access links at both ends; empty if there is no path.
  std::vector<sg::Link*> links_between(std::uint32_t from, std::uint32_t to) {
    const std::vector<GraphRoutes::Arc> path = routes.path(from, to);
    if (path.empty()) return {};
    std::vector<sg::Link*> links{access[from]->get_link_up()};
    for (const GraphRoutes::Arc arc : path) links.push_back(arcs[arc]);
    links.push_back(access[to]->get_link_down());
    return links;
  }

  std::shared_ptr<const PlatformGraph> graph;
  GraphRoutes routes;
  sg::NetZone* zone = nullptr;
  std::vector<sg::Host*> hosts;                                   ///< The host of each node.
  std::vector<sg::SplitDuplexLink*> access;                       ///< The access link of each node.
  std::vector<sg::Link*> arcs;                                    ///< The link of each GraphRoutes::Arc.
  std::set<std::pair<std::uint32_t, std::uint32_t>> with_routes;  ///< pairs whose route SimGrid has
};

/// This extension is attached to each host of a graph, which owns it.
struct GraphHost {
  std::shared_ptr<BuiltGraph> built;
  std::uint32_t node = 0;

  static simgrid::xbt::Extension<sg::Host, GraphHost> extension() {
    static const auto id = sg::Host::extension_create<GraphHost>();
    return id;
  }
};

double graph_bytes_per_second(Bandwidth bandwidth) {
  return static_cast<double>(bandwidth.bits_per_second) / 8;
}

sg::SplitDuplexLink* add_graph_link(sg::NetZone* zone, const std::string& name, const GraphLink::Direction& up,
                                    const GraphLink::Direction& down) {
  sg::SplitDuplexLink* link = zones::add_split_link(zone, name, graph_bytes_per_second(up.bandwidth));
  link->set_latency(seconds(up.latency));
  if (down != up)
    link->get_link_down()->set_bandwidth(graph_bytes_per_second(down.bandwidth))->set_latency(seconds(down.latency));
  link->seal();
  return link;
}

}  // namespace

void build_graph_platform(sg::Engine& engine, std::shared_ptr<const PlatformGraph> graph, const HostSpeeds& speeds) {
  const auto built = std::make_shared<BuiltGraph>(std::move(graph));
  const GraphSection& section = built->graph->section;
  const std::vector<std::string>& names = built->graph->hosts;
  const auto add_zone = names.size() <= kGraphFlowHostsMax ? zones::add_full : zones::add_star;
  sg::NetZone* zone = built->zone = add_zone(zones::outside(engine), "platform.graph");

  for (std::uint32_t node = 0; node < names.size(); node++) {
    sg::Host* host = zones::add_host(zone, names[node], speeds.of(names[node], section.speed));
    host->set_core_count(static_cast<int>(section.cores))->seal();
    host->extension_set(GraphHost::extension(), new GraphHost{built, node});
    built->hosts.push_back(host);
    built->access.push_back(add_graph_link(zone, names[node] + ".link",
                                           {{}, section.upload.value_or(section.bandwidth)},
                                           {{}, section.download.value_or(section.bandwidth)}));
  }

  for (const GraphLink& edge : built->graph->links) {
    const sg::SplitDuplexLink* link = add_graph_link(
        zone, fmt::format("{}~{}", names[edge.nodes[0]], names[edge.nodes[1]]), edge.directions[0], edge.directions[1]);
    built->arcs.insert(built->arcs.end(), {link->get_link_up(), link->get_link_down()});
  }
  zone->seal();
}

void find_route(const sg::Host& from, const sg::Host& to, std::vector<sg::Link*>& links, double& latency) {
  const GraphHost* source = from.extension(GraphHost::extension());
  if (!source || &from == &to) return from.route_to(&to, links, &latency);
  links = source->built->links_between(source->node, to.extension(GraphHost::extension())->node);
  for (const sg::Link* link : links) latency += link->get_latency();
}

void prepare_flow(const sg::Host& from, const sg::Host& to) {
  const GraphHost* source = from.extension(GraphHost::extension());
  if (!source) return;
  BuiltGraph& built = *source->built;
  if (built.hosts.size() > kGraphFlowHostsMax)
    throw PlatformError(fmt::format("flows need a graph of at most {} nodes, and this one has {}", kGraphFlowHostsMax,
                                    built.hosts.size()));

  const std::uint32_t other = to.extension(GraphHost::extension())->node;
  // Acknowledgements need the way back.
  for (const auto& [a, b] : {std::pair(source->node, other), std::pair(other, source->node)}) {
    if (a == b || !built.with_routes.emplace(a, b).second) continue;
    zones::Links links;
    for (const sg::Link* link : built.links_between(a, b)) links.emplace_back(link);
    if (!links.empty()) zones::add_one_way_route(built.zone, built.hosts[a], built.hosts[b], links);
  }
}

}  // namespace conclave

#include "simulator/run/causes/link_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "simulator/scenario/groups/access_link.hpp"
#include "simulator/scenario/platform_graph.hpp"

namespace conclave {

namespace {

/// `upload` and `download` replace `bandwidth` in their direction.
template <class Section>
std::string_view access_link_key(const Section& section, const Bottleneck& link) {
  if (link.kind == ResourceUse::Kind::uplink) return section.upload ? "upload" : "bandwidth";
  return section.download ? "download" : "bandwidth";
}

/// An edge takes `edge_bandwidth` unless the file gives it a bandwidth.
std::string_view graph_edge_key(const PlatformGraph& graph, const Bottleneck& link, const Scenario& scenario) {
  const auto has_default = [&](const GraphLink& edge) {
    const std::string name = fmt::format("{}~{}", graph.hosts[edge.nodes[0]], graph.hosts[edge.nodes[1]]);
    return (link.core_link == name + "_UP" && edge.directions[0].bandwidth == graph.section.edge_bandwidth) ||
           (link.core_link == name + "_DOWN" && edge.directions[1].bandwidth == graph.section.edge_bandwidth);
  };
  const bool has_column = std::ranges::count(scenario.columns_read, "bandwidth", &ColumnReading::read_as) > 0;
  return !has_column || std::ranges::any_of(graph.links, has_default) ? "edge_bandwidth" : "file";
}

}  // namespace

std::string capacity_option(const Bottleneck& link, const Scenario& scenario) {
  if (link.user != kNobody) {
    const Group& group = scenario.roster.group_of(link.user);
    const auto& own = scenario.groups.at(&group - scenario.roster.groups().data()).access_link;
    if (own && (link.kind == ResourceUse::Kind::uplink ? own->from_host() : own->to_host()))
      return fmt::format("agents.{}.access_link.{}", group.name, access_link_key(*own, link));
  }

  const bool is_core = link.kind == ResourceUse::Kind::core_link;
  if (const auto* star = std::get_if<StarPlatform>(&scenario.platform))
    return fmt::format("platform.star.{}", access_link_key(*star, link));
  if (const auto* regions = std::get_if<RegionsPlatform>(&scenario.platform))
    return fmt::format("platform.regions.{}", is_core ? "core_bandwidth" : access_link_key(*regions, link));
  if (const auto* cluster = std::get_if<ClusterPlatform>(&scenario.platform))
    return fmt::format("platform.cluster.{}", is_core ? "uplink_bandwidth" : access_link_key(*cluster, link));

  const PlatformGraph* graph = std::get<PlatformFile>(scenario.platform).graph.get();
  if (!graph) return "platform.file";
  return fmt::format("platform.graph.{}",
                     is_core ? graph_edge_key(*graph, link, scenario) : access_link_key(graph->section, link));
}

}  // namespace conclave

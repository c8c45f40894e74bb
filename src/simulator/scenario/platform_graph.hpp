// `platform.graph`: a host for each node of a graph file, and a link for each edge.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/ids.hpp"
#include "core/params.hpp"
#include "simulator/import/graphs/graph_links.hpp"

namespace conclave {

struct GraphColumnsSection : GraphColumns {
  static const ParamTable& params();
};

struct GraphSection {
  std::string file;
  std::optional<GraphColumnsSection> columns;
  RowFilter where;
  std::optional<Duration> latency;
  std::optional<Duration> latency_per_km;
  Bandwidth edge_bandwidth{10'000'000'000};
  Bandwidth bandwidth{1'000'000'000};
  std::optional<Bandwidth> upload;
  std::optional<Bandwidth> download;
  ComputeSpeed speed{1'000'000'000};
  std::uint32_t cores = 1;
  static const ParamTable& params();
};

struct PlatformGraph {
  GraphSection section;
  std::vector<std::string> hosts;  ///< the nodes' labels, in natural order like the hosts of every platform
  std::vector<GraphLink> links;
  std::map<AgentId, std::uint32_t> host_of_agent{};  ///< the hosts of the members of overlays whose nodes are hosts
};

}  // namespace conclave

// Routes in a graph platform: the edge between two nodes if there is one, and otherwise the path of least latency.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "simulator/scenario/platform_graph.hpp"

namespace conclave {

class GraphRoutes {
 public:
  /// One direction of a link: twice its position in PlatformGraph::links, plus the position of the node that it leaves.
  using Arc = std::uint32_t;

  /// Borrows the graph.
  explicit GraphRoutes(const PlatformGraph& graph);

  /// Returns an empty path if the nodes are not connected. Requires two different nodes.
  std::vector<Arc> path(std::uint32_t from, std::uint32_t to);

 private:
  std::uint32_t tail(Arc arc) const { return graph_.links[arc / 2].nodes.at(arc % 2); }
  std::uint32_t head(Arc arc) const { return tail(arc ^ 1); }
  /// For each node, the last arc of its shortest path from `source`.
  const std::vector<Arc>& tree_of(std::uint32_t source);

  const PlatformGraph& graph_;
  std::vector<std::vector<Arc>> leaving_;  ///< the arcs that leave each node, in the order of their heads
  std::map<std::uint32_t, std::vector<Arc>> trees_;
};

}  // namespace conclave

// Turns a graph file into the edges of an overlay: decides which member each node is.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/overlay.hpp"
#include "core/roster.hpp"
#include "simulator/import/graphs/graph_file.hpp"

namespace conclave {

struct EdgeList {
  std::vector<OverlayEdge> edges;  ///< in the order of the file, without loops; an edge may occur several times
  FileReport report;
  std::vector<std::uint32_t> ranks;  ///< for each node, the rank of its member
  bool renumbered = false;           ///< the labels are not the members' names or ranks
};

/// If every node names one of `members`, as `peer[3]` or by its rank among them, it is that member. Otherwise there
/// must be as many nodes as members, and they correspond in order. Throws TableError.
EdgeList overlay_edges(const GraphFile& graph, const Roster& roster, std::span<const AgentRange> members);

/// The size of `group` that fits the graph, if `others` members of the overlay are in other groups. It may be 0.
std::uint64_t group_size_for(const GraphFile& graph, const std::string& group, std::uint64_t others);

}  // namespace conclave

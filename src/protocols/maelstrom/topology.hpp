// The topologies that the broadcast workload announces. Each is a JSON object that maps the name of a node to the names
// of its neighbours.
#pragma once

#include <string>
#include <vector>

#include "core/overlay.hpp"
#include "words/maelstrom/json_text.hpp"

namespace conclave {

/// Names that node_topology() knows.
inline constexpr std::string_view kTopologies[] = {"grid", "line", "tree", "tree2", "tree3", "tree4", "total"};

Json node_topology(const std::string& kind, const std::vector<std::string>& nodes);

/// The edges of an overlay among `agents`, which have the names `nodes`.
Json overlay_topology(const Overlay& overlay, AgentRange agents, const std::vector<std::string>& nodes);

}  // namespace conclave

// Reads an overlay's edge list: a table with two agents in each row.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/overlay.hpp"
#include "core/roster.hpp"
#include "scenario/import/sheet.hpp"

namespace conclave {

struct EdgeList {
  std::vector<OverlayEdge> edges;  ///< in the order of the file, without loops; an edge may occur several times
  std::vector<std::string> warnings;
};

/// A cell names one of `members`, either as `peer[3]` or by its rank among them. Throws TableError.
EdgeList read_edge_list(std::string_view text, const Roster& roster, std::span<const AgentRange> members);

}  // namespace conclave

// Parses a directed graph in the DOT language into the nodes, edges and attributes that Graphviz would give it.
// docs/architecture.md explains why Graphviz itself is not used.
//
// tests/unit/import/workflows.cpp fixes each rule, and tests/campaigns/fuzz/imports.cpp fuzzes the parser. When you
// change it, compare the nodes, edges and `size` attributes with Graphviz's:
//
//   gvpr 'N { print($.name, " ", $.size) } E { print($.name, " ", $.size) }' FILE.dot
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "simulator/import/workflows/dot_lexer.hpp"

namespace conclave {

/// Maximum number of nodes, whether tasks or not.
inline constexpr std::size_t kDotNodesMax = 1'000'000;

/// The attributes that matter to a workflow; null if not set. Defaults are shared, not copied.
struct DotAttributes {
  std::shared_ptr<const DotToken> size, label, shape;
};

struct DotNode {
  std::string id;
  std::size_t at = 0;  ///< offset of its first mention
  DotAttributes attributes;
};

struct DotEdge {
  std::uint32_t from = 0, to = 0;
  std::shared_ptr<const DotToken> size;
};

struct DotGraph {
  std::vector<DotNode> nodes;  ///< in the order of their first mention
  std::vector<DotEdge> edges;
  std::vector<std::string> warnings;
  std::set<std::string> other_attributes;  ///< the names of the attributes that are not kept, up to 1,000
};

/// Reads the first graph of the file. Throws WorkflowError.
DotGraph parse_dot(const WorkflowSource& source);

}  // namespace conclave

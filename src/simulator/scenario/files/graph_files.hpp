// The part of the loader that reads graph files, for overlays and for the platform.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "core/value.hpp"
#include "simulator/import/graphs/edge_list.hpp"
#include "simulator/scenario/platform_graph.hpp"

namespace conclave {

struct Draft;

struct NamedGraph {
  std::filesystem::path path;  ///< the canonical path
  GraphFile graph;
};

/// Parses each file once, although the platform, a group's size and its overlay may all need it.
class GraphFiles {
 public:
  /// `name` is the value of a key `file`. Returns null after reporting an error.
  const NamedGraph* read(const Value& name, const GraphColumns& columns, const RowFilter& where, Draft& draft);

  /// Sets the scenario's platform, and makes the section's path absolute.
  void read_platform(GraphSection& section, const Value& written, Draft& draft);
  /// Places the members of an overlay on the hosts that have their nodes' labels, if the platform has all of them.
  /// Returns false if it does not.
  bool place_members(const GraphFile& graph, const EdgeList& list, const Overlay& overlay);

 private:
  std::map<std::string, NamedGraph> graphs_;  ///< the key combines the path, the columns of the ends and the filter
  std::shared_ptr<PlatformGraph> platform_;
};

/// Returns a group's entry with a `count`, which it takes from the file of its overlay if it has none.
Value with_count_of_graph(Value entry, Draft& draft);

}  // namespace conclave

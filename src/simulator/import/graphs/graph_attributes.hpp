// Collects the nodes and edges of a format whose elements have named attributes: GraphML and GML.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/import/graphs/edge_table.hpp"

namespace conclave {

/// Each name becomes one column. The functions throw TableError beyond the limit on cells.
class GraphAttributes {
 public:
  using Values = std::vector<std::pair<std::string, std::string>>;

  GraphAttributes();

  /// Sets the value of all later edges or nodes that lack the attribute. An empty value only creates the column.
  void set_edge_default(const std::string& name, const std::string& value) { edges_.set_default(name, value); }
  void set_node_default(const std::string& name, const std::string& value);
  void add_edge(std::size_t line, std::string source, std::string target, const Values& values);
  /// Keeps only coordinates, and the names of other attributes.
  void add_node(std::size_t line, std::string id, Values values);
  /// Gives each node that has an entry another label.
  void rename_nodes(const std::map<std::string, std::string>& labels);

  EdgeTable take();

 private:
  struct Elements {
    TableRows table{.separator = ' '};
    std::vector<std::string> defaults;  ///< the default of each column
    std::map<std::string, std::size_t> columns;

    std::size_t column(const std::string& name);
    void set_default(const std::string& name, const std::string& value);
    SheetRow& add(std::size_t line, const Values& values);
  };

  bool is_kept_of_nodes(const std::string& name, const std::string& value);

  Elements edges_, nodes_;
  std::map<std::string, bool> kept_of_nodes_;
  std::set<std::string> others_of_nodes_;
};

}  // namespace conclave

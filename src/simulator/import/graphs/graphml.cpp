// GraphML, as NetworkX, igraph, Gephi and the Internet Topology Zoo write it. A node's label is its `id`, and each
// attribute of edges becomes a column.

#include <fmt/format.h>

#include <map>

#include "simulator/import/graphs/graph_attributes.hpp"
#include "simulator/import/xml.hpp"

namespace conclave {

namespace {

class GraphmlReader {
 public:
  explicit GraphmlReader(std::string_view text) : document_(text) {}

  EdgeTable read() {
    const pugi::xml_node root = document_.elements().front();
    if (name_of(root) != "graphml")
      throw TableError(fmt::format("the root element is `{}`, expected the `graphml` of a GraphML file", root.name()));
    for (const pugi::xml_node key : root.children("key")) read_key(key);

    const pugi::xml_node graph = root.child("graph");
    if (!graph) document_.fail(root, "there is no element `graph`");
    if (const pugi::xml_node second = graph.next_sibling("graph"))
      document_.fail(second, "there is a second graph; expected one");
    read_graph(graph);
    return graph_.take();
  }

 private:
  std::string required(pugi::xml_node element, const char* name) {
    std::string value = attribute_of(element, name);
    if (value.empty()) document_.fail(element, fmt::format("the element `{}` has no `{}`", element.name(), name));
    return value;
  }

  /// NetworkX writes one key for each type that the values of an attribute have.
  void read_key(pugi::xml_node key) {
    const std::string scope = attribute_of(key, "for"), written = attribute_of(key, "attr.name");
    const bool all = scope.empty() || scope == "all";
    if (!all && scope != "edge" && (scope != "node" || attribute_of(key, "id").empty())) return;

    const std::string id = required(key, "id"), name = written.empty() ? id : written;
    const std::string preset = content_of(key.child("default"));
    if (scope != "node") {
      edge_keys_.emplace(id, name);
      graph_.set_edge_default(name, preset);
    }
    if (scope != "edge") {
      node_keys_.emplace(id, name);
      graph_.set_node_default(name, preset);
    }
  }

  static GraphAttributes::Values values_of(pugi::xml_node element, const std::map<std::string, std::string>& keys) {
    GraphAttributes::Values values;
    for (const pugi::xml_node data : element.children("data"))
      if (const auto name = keys.find(attribute_of(data, "key")); name != keys.end())
        values.emplace_back(name->second, content_of(data));
    return values;
  }

  /// kXmlDepthMax bounds the recursion.
  void read_graph(pugi::xml_node graph) {
    for (const pugi::xml_node element : graph.children()) {
      const std::string_view name = name_of(element);
      if (name == "hyperedge") document_.fail(element, "hyperedges are not supported");
      if (name == "edge") read_edge(element);
      if (name != "node") continue;
      const pugi::xml_node nested = element.child("graph");  // yEd's groups are nodes that contain a graph
      if (nested) {
        read_graph(nested);
      } else {
        graph_.add_node(document_.line_of(element), required(element, "id"), values_of(element, node_keys_));
      }
    }
  }

  void read_edge(pugi::xml_node edge) {
    std::string source = required(edge, "source"), target = required(edge, "target");
    graph_.add_edge(document_.line_of(edge), std::move(source), std::move(target), values_of(edge, edge_keys_));
  }

  const XmlDocument document_;
  std::map<std::string, std::string> edge_keys_, node_keys_;  ///< the name of each id
  GraphAttributes graph_;
};

}  // namespace

EdgeTable read_graphml(std::string_view text) {
  return GraphmlReader(text).read();
}

}  // namespace conclave

// GraphML, as NetworkX, igraph, Gephi and the Internet Topology Zoo write it. A node's label is its `id`, and each
// attribute of edges becomes a column.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/text/utf8.hpp"
#include "simulator/import/graphs/graph_attributes.hpp"
#include "simulator/import/xml.hpp"

namespace conclave {

namespace {

class GraphmlReader {
 public:
  explicit GraphmlReader(std::string_view text) : text_(text), buffer_(text) {}

  EdgeTable read() {
    const XmlNode& root = parse();
    for (const XmlNode* key = root.first_node("key"); key; key = key->next_sibling("key")) read_key(*key);

    const XmlNode* graph = root.first_node("graph");
    if (!graph) fail(root, "there is no element `graph`");
    if (const XmlNode* second = graph->next_sibling("graph")) fail(*second, "there is a second graph; expected one");
    read_graph(*graph);
    return graph_.take();
  }

 private:
  const XmlNode& parse() {
    if (const std::optional<std::size_t> at = find_deep_nesting(text_))
      throw TableError(fmt::format("line {}: elements are nested more than {} deep", line_at(*at), kXmlDepthMax));

    try {
      document_.parse<rapidxml::parse_normalize_whitespace | rapidxml::parse_trim_whitespace>(buffer_.data());
    } catch (const rapidxml::parse_error& error) {
      throw TableError(fmt::format("line {}: invalid XML: {}", line_of(error.where<char>()), error.what()));
    }

    if (const XmlNode* root = document_.first_node("graphml")) return *root;
    const XmlNode* other = document_.first_node();
    throw TableError(fmt::format("the root element is `{}`, expected the `graphml` of a GraphML file",
                                 other ? name_of(*other) : ""));
  }

  /// Returns the line of an offset. All calls together take linear time if the offsets ascend.
  std::size_t line_at(std::size_t offset) {
    offset = std::min(offset, text_.size());
    if (offset < counted_) {
      counted_ = 0;
      line_ = 1;
    }
    line_ += static_cast<std::size_t>(std::ranges::count(text_.substr(counted_, offset - counted_), '\n'));
    counted_ = offset;
    return line_;
  }
  std::size_t line_of(const char* at) { return line_at(static_cast<std::size_t>(at - buffer_.data())); }

  [[noreturn]] void fail(const XmlNode& element, std::string_view message) {
    throw TableError(fmt::format("line {}: {}", line_of(element.name()), message));
  }

  /// A character reference can stand for any byte.
  std::string checked(const XmlNode& element, std::string text) {
    if (find_bad_byte(text) != std::string::npos) fail(element, "a character reference is not valid text");
    return text;
  }

  std::string required(const XmlNode& element, const char* name) {
    std::string value = checked(element, attribute_of(element, name));
    if (value.empty()) fail(element, fmt::format("the element `{}` has no `{}`", name_of(element), name));
    return value;
  }

  /// NetworkX writes one key for each type that the values of an attribute have.
  void read_key(const XmlNode& key) {
    const std::string scope = attribute_of(key, "for"), written = checked(key, attribute_of(key, "attr.name"));
    const bool all = scope.empty() || scope == "all";
    if (!all && scope != "edge" && (scope != "node" || attribute_of(key, "id").empty())) return;

    const std::string id = required(key, "id"), name = written.empty() ? id : written;
    const XmlNode* value = key.first_node("default");
    const std::string preset = value ? checked(key, {value->value(), value->value_size()}) : std::string();
    if (scope != "node") {
      edge_keys_.emplace(id, name);
      graph_.set_edge_default(name, preset);
    }
    if (scope != "edge") {
      node_keys_.emplace(id, name);
      graph_.set_node_default(name, preset);
    }
  }

  GraphAttributes::Values values_of(const XmlNode& element, const std::map<std::string, std::string>& keys) {
    GraphAttributes::Values values;
    for (const XmlNode* data = element.first_node("data"); data; data = data->next_sibling("data"))
      if (const auto name = keys.find(attribute_of(*data, "key")); name != keys.end())
        values.emplace_back(name->second, checked(*data, {data->value(), data->value_size()}));
    return values;
  }

  void read_graph(const XmlNode& graph) {
    for (const XmlNode* element = graph.first_node(); element; element = element->next_sibling()) {
      const std::string_view name = name_of(*element);
      if (name == "hyperedge") fail(*element, "hyperedges are not supported");
      if (name == "edge") read_edge(*element);
      if (name != "node") continue;
      const XmlNode* nested = element->first_node("graph");  // yEd's groups are nodes that contain a graph
      if (nested) {
        read_graph(*nested);
      } else {
        read_node(*element);
      }
    }
  }

  void read_node(const XmlNode& node) {
    std::string id = required(node, "id");
    const std::size_t line = line_of(node.name());
    graph_.add_node(line, std::move(id), values_of(node, node_keys_));
  }

  void read_edge(const XmlNode& edge) {
    std::string source = required(edge, "source"), target = required(edge, "target");
    const std::size_t line = line_of(edge.name());
    graph_.add_edge(line, std::move(source), std::move(target), values_of(edge, edge_keys_));
  }

  const std::string_view text_;
  std::string buffer_;  ///< the parser overwrites it, and its nodes point into it
  rapidxml::xml_document<char> document_;
  std::map<std::string, std::string> edge_keys_, node_keys_;  ///< the name of each id
  std::size_t counted_ = 0, line_ = 1;
  GraphAttributes graph_;
};

}  // namespace

EdgeTable read_graphml(std::string_view text) {
  return GraphmlReader(text).read();
}

}  // namespace conclave

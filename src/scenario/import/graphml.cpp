// GraphML, as NetworkX, igraph, Gephi and the Internet Topology Zoo write it. A node's label is its `id`, and each
// attribute of edges becomes a column.

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "core/utf8.hpp"
#include "scenario/import/edge_table.hpp"
#include "scenario/import/xml.hpp"

namespace conclave {

namespace {

class GraphmlReader {
 public:
  explicit GraphmlReader(std::string_view text) : text_(text), buffer_(text) {}

  EdgeTable read() {
    const XmlNode& root = parse();
    out_.header.cells = {"source", "target"};
    defaults_.resize(2);
    for (const XmlNode* key = root.first_node("key"); key; key = key->next_sibling("key")) read_key(*key);
    const XmlNode* graph = root.first_node("graph");
    if (!graph) fail(root, "there is no element `graph`");
    if (const XmlNode* second = graph->next_sibling("graph")) fail(*second, "there is a second graph; expected one");
    read_graph(*graph);
    return std::move(out_);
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

  /// Takes linear time in all if the offsets ascend.
  std::size_t line_at(std::size_t offset) {
    offset = std::min(offset, text_.size());
    if (offset < counted_) counted_ = 0, line_ = 1;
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

  void read_key(const XmlNode& key) {
    const std::string scope = attribute_of(key, "for"), name = checked(key, attribute_of(key, "attr.name"));
    if (!scope.empty() && scope != "edge" && scope != "all") return;
    const std::string id = required(key, "id");
    columns_.emplace(id, defaults_.size());
    out_.header.cells.push_back(name.empty() ? id : name);
    const XmlNode* value = key.first_node("default");
    defaults_.push_back(value ? checked(key, {value->value(), value->value_size()}) : std::string());
  }

  void read_graph(const XmlNode& graph) {
    for (const XmlNode* element = graph.first_node(); element; element = element->next_sibling()) {
      const std::string_view name = name_of(*element);
      if (name == "hyperedge") fail(*element, "hyperedges are not supported");
      if (name == "edge") read_edge(*element);
      if (name != "node") continue;
      const XmlNode* nested = element->first_node("graph");  // yEd's groups
      nested ? read_graph(*nested) : out_.nodes.push_back(required(*element, "id"));
    }
  }

  void read_edge(const XmlNode& edge) {
    if ((out_.rows.size() + 1) * defaults_.size() > kSheetCellsMax)
      fail(edge, fmt::format("the edges have more than {} attributes in all", kSheetCellsMax));
    SheetRow row{line_of(edge.name()), defaults_};
    row.cells[0] = required(edge, "source");
    row.cells[1] = required(edge, "target");
    for (const XmlNode* data = edge.first_node("data"); data; data = data->next_sibling("data"))
      if (const auto column = columns_.find(attribute_of(*data, "key")); column != columns_.end())
        row.cells[column->second] = checked(*data, {data->value(), data->value_size()});
    out_.rows.push_back(std::move(row));
  }

  const std::string_view text_;
  std::string buffer_;  ///< the parser overwrites it, and its nodes point into it
  rapidxml::xml_document<char> document_;
  std::map<std::string, std::size_t> columns_;  ///< by the id of a key
  std::vector<std::string> defaults_;           ///< by column
  std::size_t counted_ = 0, line_ = 1;
  EdgeTable out_;
};

}  // namespace

EdgeTable read_graphml(std::string_view text) {
  return GraphmlReader(text).read();
}

}  // namespace conclave

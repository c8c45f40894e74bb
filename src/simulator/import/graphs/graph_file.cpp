#include "simulator/import/graphs/graph_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>

#include "core/text/natural_order.hpp"
#include "simulator/import/gzip.hpp"
#include "simulator/import/parse_cache.hpp"
#include "simulator/import/tables/row_labels.hpp"
#include "simulator/import/tables/sheet_cell.hpp"
#include "simulator/import/tables/spoken_label.hpp"
#include "simulator/import/xml.hpp"

namespace conclave {

namespace {

/// The name of a graph format that is not supported, whose lines would pass for edges between words; otherwise empty.
std::string_view unsupported_graph_format(std::string_view start) {
  const std::string text = folded(start.substr(0, 400));
  if (text.starts_with('{') || text.starts_with("[{") || text.starts_with("[[") || text.starts_with("[\n"))
    return "JSON";
  if (text.starts_with("*vertices") || text.starts_with("*network")) return "Pajek";
  const std::size_t brace = text.substr(0, text.find('\n')).find('{');
  const bool keyword = text.starts_with("graph ") || text.starts_with("digraph") || text.starts_with("strict ");
  return keyword && brace != std::string::npos ? "DOT" : "";
}

EdgeTable read_edge_table(std::string_view bytes, const GraphColumns& columns) {
  const std::string content = unpacked(bytes);
  const std::string text = is_xml(content) ? decode_xml(content) : decoded_text(content);
  const std::string_view start = std::string_view(text).substr(std::min(text.find_first_not_of(" \t\n"), text.size()));

  const std::string first_word = folded(start.substr(0, 14));
  const bool xml = start.starts_with("<?") || start.starts_with("<!") || start.starts_with("<graphml");
  const bool gml = is_gml(text);
  if (xml || gml || first_word == "%%matrixmarket" || first_word.starts_with("%matrixmarket")) {
    if (columns.from || columns.to)
      throw TableError(
          "`columns.from` and `columns.to` apply to edge lists; this format defines the ends of its edges");
    return xml ? read_graphml(text) : gml ? read_gml(text) : read_matrix_market(text);
  }

  if (const std::string_view format = unsupported_graph_format(start); !format.empty())
    throw TableError(
        fmt::format("the file is in the format {}; expected an edge list, Matrix Market, GraphML or GML", format));
  return read_edge_rows(read_edge_sheet(text, columns), columns);
}

class GraphBuilder {
 public:
  explicit GraphBuilder(EdgeTable table) { out_.table = std::move(table); }

  GraphFile build(const RowFilter& where) {
    const EdgeTable& table = out_.table;
    if (table.rows.empty())
      throw TableError("there is no edge; expected rows such as `0,1`, `peer[0],peer[1]` or `Oslo,Riga`");

    out_.table.report.count_rows(table.rows, table.captions, table.separator);
    keep_matching(out_.table, where, out_.table.report);
    for (const SheetRow& row : table.rows) out_.edges.push_back({add(row, table.ends[0]), add(row, table.ends[1])});
    for (const std::string& label : table.nodes) add({label});

    if (table.nodes.empty()) {
      reject_stray_labels();
      reject_similar_labels();
    }
    sort_nodes();
    return std::move(out_);
  }

 private:
  std::uint32_t add(GraphNode node) {
    // The formats that list their nodes have exact identifiers.
    const std::string key = out_.table.nodes.empty() ? label_key(node.label) : node.label;
    const auto [known, added] = positions_.try_emplace(key, static_cast<std::uint32_t>(written_.size()));
    if (added) written_.push_back(std::move(node));
    return known->second;
  }

  std::uint32_t add(const SheetRow& row, std::size_t column) {
    const std::string& cell = row.cell(column);
    if (cell.empty() || is_spreadsheet_error(cell))
      throw TableError(fmt::format("line {}, column {}: a node is missing; each row needs two", row.line, column + 1));
    return add({cell, row.line, column + 1});
  }

  static bool is_numbered(const GraphNode& node) { return is_agent_name(node.label) || node_number(node.label); }

  /// Among mostly numbers, a word or a fraction is a mistake, or a title that was not recognised.
  void reject_stray_labels() const {
    const auto stray = std::find_if_not(written_.begin(), written_.end(), is_numbered);
    const auto numbered = static_cast<std::size_t>(std::count_if(written_.begin(), written_.end(), is_numbered));
    if (stray == written_.end() || 2 * numbered <= written_.size()) return;
    throw TableError(
        fmt::format("line {}, column {}: found `{}`, expected a whole number or an agent's name, as in "
                    "the other rows",
                    stray->line, stray->column, stray->label));
  }

  void reject_similar_labels() const {
    std::map<std::string, const GraphNode*> spoken;
    for (const GraphNode& node : written_) {
      if (is_numbered(node)) continue;
      const GraphNode* first = spoken.try_emplace(label_as_spoken(node.label), &node).first->second;
      if (first != &node)
        throw TableError(
            fmt::format("line {}, column {}: `{}` and `{}` may be one node or two; spell them alike, or rename one",
                        node.line, node.column, first->label, node.label));
    }
  }

  /// Sorts the nodes by their labels. `3` and `3.0` become one node.
  void sort_nodes() {
    if (std::all_of(written_.begin(), written_.end(), is_numbered))
      for (GraphNode& node : written_) node.label = node_number(node.label).value_or(node.label);

    std::vector<std::uint32_t> order(written_.size()), position(written_.size());
    std::iota(order.begin(), order.end(), 0);
    std::stable_sort(order.begin(), order.end(), [&](std::uint32_t a, std::uint32_t b) {
      return natural_before(written_[a].label, written_[b].label);
    });

    for (const std::uint32_t next : order) {
      if (out_.nodes.empty() || out_.nodes.back().label != written_[next].label)
        out_.nodes.push_back(std::move(written_[next]));
      position[next] = static_cast<std::uint32_t>(out_.nodes.size() - 1);
    }
    for (OverlayEdge& edge : out_.edges) edge = {position[edge.from], position[edge.to]};
  }

  GraphFile out_;
  std::vector<GraphNode> written_;  ///< in the order of the file
  std::map<std::string, std::uint32_t> positions_;
};

}  // namespace

GraphFile graph_of_edges(EdgeTable table, const RowFilter& where) {
  return GraphBuilder(std::move(table)).build(where);
}

GraphFile read_graph(std::string_view text, const GraphColumns& columns, const RowFilter& where) {
  const auto key_of = [&](std::string_view reader) {
    const auto& [from, to, latency, bandwidth, loss] = columns;
    return ParseKey(reader, text, from, to, latency, bandwidth, loss);
  };
  const auto parse_edges = [&] { return read_edge_table(text, columns); };

  ParseKey key = key_of("graph");
  key.add(where);
  return parse_once(key, [&] {
    return graph_of_edges(where.empty() ? parse_edges() : parse_once(key_of("edges"), parse_edges), where);
  });
}

}  // namespace conclave

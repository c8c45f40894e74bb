#include "simulator/import/graphs/graph_attributes.hpp"

#include <fmt/format.h>

#include "simulator/import/graphs/node_positions.hpp"

namespace conclave {

std::size_t GraphAttributes::Elements::column(const std::string& name) {
  const auto [entry, added] = columns.try_emplace(name, defaults.size());
  if (added) {
    table.header.cells.push_back(name);
    defaults.emplace_back();
  }
  return entry->second;
}

void GraphAttributes::Elements::set_default(const std::string& name, const std::string& value) {
  const std::size_t index = column(name);
  if (!value.empty()) defaults[index] = value;
}

SheetRow& GraphAttributes::Elements::add(std::size_t line, const Values& values) {
  for (const auto& [name, value] : values) column(name);
  if ((table.rows.size() + 1) * defaults.size() > kSheetCellsMax)
    throw TableError(fmt::format("line {}: the graph has more than {} attributes in all", line, kSheetCellsMax));

  if (table.rows.empty()) table.header.line = line;
  SheetRow& row = table.rows.emplace_back(SheetRow{line, defaults});
  for (const auto& [name, value] : values) row.cells[column(name)] = value;
  return row;
}

/// An attribute may have the same name as these columns, so they are not among `columns`.
GraphAttributes::GraphAttributes() {
  edges_.table.header.cells = {"source", "target"};
  edges_.defaults.resize(2);
  nodes_.table.header.cells = {"id"};
  nodes_.defaults.resize(1);
}

bool GraphAttributes::is_kept_of_nodes(const std::string& name, const std::string& value) {
  const auto [entry, added] = kept_of_nodes_.try_emplace(name);
  if (added) entry->second = !match_title(position_columns(), name).empty();
  if (!entry->second && !value.empty() && others_of_nodes_.insert(name).second)
    nodes_.table.others.push_back({name, value, {}});
  return entry->second;
}

void GraphAttributes::set_node_default(const std::string& name, const std::string& value) {
  if (is_kept_of_nodes(name, value)) nodes_.set_default(name, value);
}

void GraphAttributes::add_edge(std::size_t line, std::string source, std::string target, const Values& values) {
  SheetRow& row = edges_.add(line, values);
  row.cells[0] = std::move(source);
  row.cells[1] = std::move(target);
}

void GraphAttributes::add_node(std::size_t line, std::string id, Values values) {
  std::erase_if(values, [&](const auto& value) { return !is_kept_of_nodes(value.first, value.second); });
  nodes_.add(line, values).cells[0] = std::move(id);
}

void GraphAttributes::rename_nodes(const std::map<std::string, std::string>& labels) {
  const auto rename = [&](std::string& id) {
    if (const auto label = labels.find(id); label != labels.end()) id = label->second;
  };
  for (SheetRow& row : nodes_.table.rows) rename(row.cells[0]);
  for (SheetRow& row : edges_.table.rows) {
    rename(row.cells[0]);
    rename(row.cells[1]);
  }
}

EdgeTable GraphAttributes::take() {
  EdgeTable graph;
  static_cast<TableRows&>(graph) = std::move(edges_.table);
  for (const SheetRow& row : nodes_.table.rows) graph.nodes.push_back(row.cells[0]);
  graph.node_attributes = std::move(nodes_.table);
  return graph;
}

}  // namespace conclave

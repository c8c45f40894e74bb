// The workflow that a DOT graph describes. Nextflow and dask also draw their channels and data as nodes; those become
// connectors.
//
// In dask's export, boxes are data. That export is recognised by having only circles and boxes, with hashes as ids or
// chunk indices as the boxes' labels. Data keeps the `size` of the edge by which it leaves its producer. If only a
// later edge has a `size`, the producers share it equally.

#include <fmt/format.h>

#include <algorithm>

#include "core/text/utf8.hpp"
#include "simulator/import/tables/sheet_caption.hpp"
#include "simulator/import/workflows/dot_graph.hpp"
#include "simulator/import/workflows/workflow_graph.hpp"

namespace conclave {

namespace {

/// A default label is shared by all nodes, so only its beginning is examined and copied.
constexpr std::size_t kLabelBytesMax = 1000;

/// In DOT, an empty value is the same as none.
bool is_set(const std::shared_ptr<const DotToken>& value) {
  return value && !value->text.empty();
}

bool has_shape(const DotNode& node, std::string_view shape) {
  return node.attributes.shape && node.attributes.shape->text == shape;
}

/// The first text between the tags of an HTML label.
std::string first_html_text(std::string_view html) {
  while (!html.empty()) {
    const std::string_view text = html.substr(0, html.find('<'));
    if (const std::size_t first = text.find_first_not_of(" \t\r\n"); first != text.npos)
      return std::string(text.substr(first, text.find_last_not_of(" \t\r\n") + 1 - first));
    html.remove_prefix(std::min(html.find('>'), html.size() - 1) + 1);
  }
  return {};
}

/// The first line of a node's label; empty for the default label. Snakemake writes the rule there.
std::string first_label_line(const DotNode& node) {
  if (!node.attributes.label || node.attributes.label->text == "\\N") return {};
  const std::string label = cut_off(node.attributes.label->text, kLabelBytesMax);
  if (node.attributes.label->kind == DotToken::Kind::html) return first_html_text(label);

  std::string line;
  for (std::size_t i = 0; i < label.size() && label[i] != '\n' && label[i] != '\r' && line.size() < kLabelBytesMax;
       i++) {
    const char escaped = label[i] == '\\' && i + 1 < label.size() ? label[++i] : '\0';
    if (escaped == 'n' || escaped == 'l' || escaped == 'r') break;
    line += escaped == 'N' ? node.id : std::string(1, label[i]);
  }
  return line;
}

/// dask draws functions as circles and data as boxes. Its ids are hashes, and a box is labelled with nothing or with
/// the index of a chunk unless the export is verbose.
bool is_dask_export(const DotGraph& graph) {
  constexpr std::size_t kHashDigitsMin = 9;
  bool circles = false, hashes = true, long_hash = false, chunks = true;
  for (const DotNode& node : graph.nodes) {
    const bool box = has_shape(node, "box");
    if (!box && !has_shape(node, "circle")) return false;
    circles = circles || !box;
    hashes = hashes && node.id.find_first_not_of("-0123456789") == std::string::npos;
    long_hash = long_hash || node.id.size() >= kHashDigitsMin;
    if (box)
      chunks = chunks && node.attributes.label && node.attributes.label->text != "\\N" &&
               first_label_line(node).find_first_not_of("(), 0123456789") == std::string::npos;
  }
  return circles && ((hashes && long_hash) || chunks);
}

/// Nextflow draws channels as points and operators as unlabelled circles. A node with work is always a task.
bool is_connector(const DotNode& node, bool dask) {
  if (is_set(node.attributes.size)) return false;
  if (dask) return has_shape(node, "box");
  return has_shape(node, "point") ||
         (has_shape(node, "circle") && node.attributes.label && !is_set(node.attributes.label));
}

WorkflowNode workflow_node(const DotNode& drawn, bool connector, const WorkflowSource& source) {
  WorkflowNode node{.task = {.id = drawn.id}, .connector = connector, .at = drawn.at};
  if (connector) return node;

  WorkflowTask& task = node.task;
  task.skill = first_label_line(drawn);
  task.name = task.skill.empty() ? task.id : task.skill;
  // Nextflow qualifies a process by its workflows: `RNASEQ:ALIGN`.
  if (const std::size_t colon = task.skill.rfind(':');
      colon != std::string::npos && task.skill.find(' ') == std::string::npos)
    task.skill_aliases = {task.skill.substr(colon + 1)};
  if (const auto& size = drawn.attributes.size; is_set(size))
    task.flops = source.number(size->text, size->at, "size", task.id);
  return node;
}

}  // namespace

void read_dot(WorkflowGraph& graph) {
  const WorkflowSource& source = graph.source();
  DotGraph dot = parse_dot(source);

  for (std::string& warning : dot.warnings) graph.warn(std::move(warning));
  for (const std::string& name : dot.other_attributes)
    graph.ignores(name, is_about_time(name));  // most numbers are for drawing
  if (std::ranges::any_of(dot.nodes, [](const DotNode& node) { return is_set(node.attributes.size); }))
    graph.reads("node.size", "work", "f");
  if (std::ranges::any_of(dot.edges, [](const DotEdge& edge) { return is_set(edge.size); }))
    graph.reads("edge.size", "data", "B");

  const bool dask = is_dask_export(dot);
  const auto connects = [&](const DotNode& node) { return is_connector(node, dask); };
  const bool only_a_style = std::all_of(dot.nodes.begin(), dot.nodes.end(), connects);
  for (const DotNode& node : dot.nodes) graph.add_node(workflow_node(node, !only_a_style && connects(node), source));

  const auto name = [&](std::uint32_t node) { return cut_off(dot.nodes[node].id, kLabelBytesMax); };
  for (const DotEdge& edge : dot.edges) {
    std::uint64_t bytes = 0;
    if (is_set(edge.size))
      bytes = source.bytes(edge.size->text, edge.size->at, fmt::format("{} -> {}", name(edge.from), name(edge.to)));
    graph.add_dependency(edge.from, edge.to, bytes);
  }
}

}  // namespace conclave
